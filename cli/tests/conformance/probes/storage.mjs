// The state, key-value storage, transactions, critical sections and alarms.

import { areNow, thrown } from "./support.mjs";

const HOUR = 3_600_000;

/** Starts two critical sections together, and returns the order of their steps. */
async function overlap(exclusively) {
  const steps = [];
  const section = async (name) => {
    steps.push(`enter ${name}`);
    await scheduler.wait(2);
    steps.push(`leave ${name}`);
  };
  const both = Promise.all(["a", "b"].map((name) => exclusively(() => section(name))));
  steps.push("started");
  await both;
  return steps;
}

export const STORAGE = {
  "the state's properties": ({ ctx }) => [
    ctx.props,
    ctx.container ?? null,
    ctx.constructor.name,
    ctx.storage.sql.constructor.name,
  ],
  "WebSocket methods without a connection"({ ctx }) {
    ctx.setWebSocketAutoResponse(new WebSocketRequestResponsePair("ping", "pong"));
    ctx.setHibernatableWebSocketEventTimeout(1000);
    return Promise.all([
      ctx.getWebSockets(),
      ctx.getWebSocketAutoResponse().response,
      ctx.getHibernatableWebSocketEventTimeout(),
      thrown(() => ctx.getTags(null)),
      thrown(() => ctx.getWebSocketAutoResponseTimestamp(null)),
    ]);
  },
  async "asynchronous key-value methods"({ storage }) {
    await storage.put("a", { allowUnconfirmed: true }, { noCache: true });
    await storage.put({ b: new Map([[1, 2]]), c: 3, allowUnconfirmed: true }, { allowUnconfirmed: false });
    await storage.sync();
    return [
      await storage.get("a", { allowConcurrency: true }),
      [...(await storage.get(["c", "z"]))],
      [...(await storage.list({ start: "b", reverse: true, limit: 2 })).keys()],
      [await storage.delete("a"), await storage.delete(["b", "z"])],
      await thrown(() => storage.put("f", () => {})).then((text) => text.split(":")[0]),
      typeof (await storage.getCurrentBookmark()),
    ];
  },
  async "synchronous key-value methods, with an iterator that spans a wait"({ storage: { kv } }) {
    for (const key of ["a", "b", "c"]) kv.put(key, key);
    const seen = [];
    for (const [key] of kv.list()) seen.push(await scheduler.wait(1).then(() => kv.get(key)));
    return [seen, kv.delete("a"), kv.delete("z"), [...kv.list({ prefix: "b" })]];
  },
  async "deleteAll()"({ storage, sql }) {
    sql.exec("CREATE TABLE t (a)");
    await storage.put("a", 1);
    await storage.setAlarm(Date.now() + HOUR);
    await storage.deleteAll();
    return [await storage.getAlarm(), (await storage.list()).size, await thrown(() => sql.exec("SELECT * FROM t"))];
  },
  async "transactions commit and roll back"({ storage }) {
    const fail = (key) => {
      storage.kv.put(key, 1);
      throw new Error("undo");
    };
    await thrown(() => storage.transactionSync(() => fail("sync")));
    await thrown(() => storage.transaction(async () => fail("async")));
    await storage.transaction(async (txn) => {
      await txn.put("rolled back", 1);
      await txn.setAlarm(Date.now() + HOUR);
      txn.rollback();
    });
    const inside = await storage.transaction(async (txn) => {
      await txn.put({ kept: 1, deleted: 2 });
      await thrown(() => storage.transaction(async () => fail("nested")));
      return [
        await txn.delete("deleted"),
        await txn.get("kept"),
        await txn.getAlarm(),
        await thrown(() => txn.deleteAll()),
      ];
    });
    return [inside, [...storage.kv.list()]];
  },
  "transactions that start together": ({ storage }) => overlap((body) => storage.transaction(body)),
  "critical sections that start together": ({ ctx }) => overlap((body) => ctx.blockConcurrencyWhile(body)),
  "critical sections inside another": ({ ctx }) =>
    ctx.blockConcurrencyWhile(() => overlap((body) => ctx.blockConcurrencyWhile(body))),
  "transactions inside a critical section": ({ ctx, storage }) =>
    ctx.blockConcurrencyWhile(() => overlap((body) => storage.transaction(body))),
  "a critical section that waits inside a transaction": ({ ctx, storage }) =>
    storage.transaction(() => ctx.blockConcurrencyWhile(() => scheduler.wait(2).then(() => "done"))),
  async "a critical section holds back other timers and responses"({ ctx, env }) {
    const steps = [];
    const call = async (name) => steps.push((await env.ACCOUNT.getByName(name).echo()).account);
    await Promise.all([
      ctx.blockConcurrencyWhile(() => scheduler.wait(20).then(() => call("inside"))),
      scheduler.wait(1).then(() => steps.push("outside")),
      call("outside"),
    ]);
    return steps;
  },
  async "setting and reading an alarm"({ storage }) {
    const time = Date.now() + HOUR;
    const read = async (value) => storage.setAlarm(value).then(async () => (await storage.getAlarm()) - time);
    return [
      [await read(time), await read(new Date(time + 1)), await read(time + 100 * 365 * 24 * HOUR)],
      await storage.deleteAlarm().then(() => storage.getAlarm()),
      await thrown(() => storage.setAlarm(0)),
      await thrown(() => storage.setAlarm(Number.NaN)),
      await thrown(() => storage.setAlarm(String(time))),
    ];
  },
  async "an alarm in the past, as its handler sees it"({ storage, onAlarm }) {
    const { promise, resolve } = Promise.withResolvers();
    onAlarm(async ({ scheduledTime, isRetry, retryCount }) => {
      const during = await storage.getAlarm();
      await storage.setAlarm(Date.now() + HOUR);
      resolve([areNow(scheduledTime, (await storage.getAlarm()) - HOUR), isRetry, retryCount, during]);
    });
    await storage.setAlarm(1);
    return promise;
  },
};
