// Runs the Durable Object recipe on workerd.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";

import { Response } from "miniflare";
import { unstable_readConfig as readConfig } from "wrangler";

import { assertSays } from "./harness/advice.mjs";
import { RECIPES, ROOT, codeBlocks, download } from "./harness/files.mjs";
import { OBJECT } from "./harness/programs.mjs";
import { injectEachFault } from "./harness/schedules.mjs";
import { startStores, startWorker, waitForOutput } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

function client(url) {
  async function send(body, method = "POST") {
    const response = await fetch(url, { method, body, signal: AbortSignal.timeout(20_000) });
    const { outcome } = await response.json().catch(() => ({}));
    return `${response.status} ${outcome ?? "error"}`;
  }
  return {
    url,
    send,
    adjust: (id, amount, account = "shop") => send(JSON.stringify({ account, id, amount })),
    balance: async (account = "shop") => (await (await fetch(`${url}?account=${account}`)).json()).balance,
  };
}

/** Starts the recipe, with each `[text, replacement]` in `edits` applied to inject a fault. */
async function start(t, edits, outboundService) {
  const { url, stop } = await startWorker(edits, outboundService);
  t.after(stop);
  return client(url);
}

/** A service that responds only when two requests are waiting for it. */
function pauseUntilTwoArrive() {
  const bothArrived = Promise.withResolvers();
  let count = 0;
  return async () => {
    if (++count === 2) bothArrived.resolve();
    await bothArrived.promise;
    return new Response();
  };
}

const CALL = 'await fetch("http://service.test");';
const METHOD = "adjust(id, amount) {";

test("the Durable Object survives each fault", async (t) => {
  const world = await World.create(t, stores, { worker: await start(t) });
  await injectEachFault(world, [OBJECT]);
  await injectEachFault(world, [OBJECT, OBJECT]);
});

test('the Durable Object without its key fails "safety: money adds up"', async (t) => {
  const worker = await start(t, [["kv.put(`operation:${id}`, amount);", ""]]);
  await assert.rejects(injectEachFault(await World.create(t, stores, { worker }), [OBJECT]), /safety: money adds up/);
});

test("the Worker responds in time when the object doesn't", async (t) => {
  const { adjust } = await start(t, [[METHOD, `async ${METHOD} await scheduler.wait(60_000);`]]);
  assert.equal(await adjust("refund-7", 20), "504 error");
});

test("the page's Wrangler command serves the two downloaded files", async (t) => {
  const [, program, ...args] = codeBlocks("sh")[0].trim().split(" ");
  const cwd = download({ files: ["durable-object.mjs", "durable-object.toml"], packages: [] });
  const offline = {
    WRANGLER_SEND_METRICS: "false",
    WRANGLER_HIDE_BANNER: "true",
    CLOUDFLARE_CF_FETCH_ENABLED: "false",
  };
  const env = { PATH: process.env.PATH, HOME: cwd, ...offline };
  const ports = ["--port=0", "--inspector-port=0"];
  const child = spawn(join(ROOT, "node_modules/.bin", program), [...args, ...ports], { cwd, env });
  t.after(() => child.kill() && once(child, "close"));
  const [, url] = await waitForOutput(child, /Ready on (http:\S+:\d+)/);
  assert.equal(await client(url).adjust("refund-7", 20), "200 applied");
});

test("the Wrangler file gives the Worker no public URL", () => {
  const config = readConfig({ config: join(RECIPES, "durable-object.toml") });
  assert.deepEqual(
    [config.workers_dev, config.preview_urls, config.route, config.routes],
    [false, false, undefined, undefined],
  );
  assertSays(
    "articles/in-our-system/durable-object.md",
    "The Worker has no authentication, so that file deploys it without a public URL.",
  );
});

test("concurrent operations are all applied, and concurrent duplicates only once", async (t) => {
  const { adjust, balance } = await start(t);
  const outcomes = await Promise.all(Array.from({ length: 60 }, (_, n) => adjust(`refund-${n % 20}`, 5)));
  assert.deepEqual(outcomes.toSorted(), [...Array(20).fill("200 applied"), ...Array(40).fill("200 duplicate")]);
  assert.equal(await balance(), 100);
});

test("a retry after a lost reply is a duplicate, even if the object has restarted", async (t) => {
  assertSays(
    "articles/in-our-system/durable-object.md",
    "The caller retries with the same key and arguments until it gets an outcome.",
  );
  const crashAfterCommit = `async ${METHOD}
    const outcome = this.original(id, amount);
    await this.ctx.storage.sync();
    if (outcome === "applied") this.ctx.abort("injected crash");
    return outcome;
  }
  original(id, amount) {`;
  const { adjust, balance } = await start(t, [[METHOD, crashAfterCommit]]);
  assert.equal(await adjust("refund-7", 20), "500 error");
  assert.equal(await balance(), 20);
  assert.equal(await adjust("refund-7", 20), "200 duplicate");
  assert.equal(await balance(), 20);
});

test("if storing the key throws, the balance is rolled back", async (t) => {
  const { adjust, balance } = await start(t, [["kv.put(`operation:${id}`, amount);", 'throw new Error("injected");']]);
  assert.equal(await adjust("refund-7", 20), "500 error");
  assert.equal(await balance(), 0);
});

test("a bad request or a reused key changes nothing", async (t) => {
  const { send, adjust, balance } = await start(t);
  assert.equal(await adjust("refund-7", 20), "200 applied");
  assert.equal(await adjust("refund-7", 25), "409 conflict");
  for (const amount of [undefined, null, "20", 0.5, 2 ** 53]) {
    assert.equal(await adjust("new", amount), "400 invalid", `amount ${amount}`);
  }
  // An overflow depends on the balance, so it is an error and not a final outcome.
  assert.equal(await adjust("new", Number.MAX_SAFE_INTEGER), "500 error");
  for (const name of [null, "", 7, {}]) {
    assert.deepEqual([await adjust(name, 20), await adjust("new", 20, name)], ["400 invalid", "400 invalid"]);
  }
  for (const body of ["", "{", "null", "[]", "{}"]) assert.equal(await send(body), "400 invalid", body);
  assert.equal(await send("{}", "PUT"), "405 error");
  assert.equal(await send(undefined, "GET"), "400 invalid");
  assert.equal(await balance(), 20);
  assert.deepEqual([await adjust("new", 0), await adjust("new", 0)], ["200 applied", "200 duplicate"]);
});

test("names that differ in case are two accounts", async (t) => {
  assertSays("articles/in-our-system/durable-object.md", "Every caller spells the name the same way.");
  const { adjust, balance } = await start(t);
  await adjust("refund-7", 20, "shop");
  await adjust("refund-7", 5, "Shop");
  assert.deepEqual([await balance("shop"), await balance("Shop")], [20, 5]);
});

test("an outside call between the read and the write loses an update", async (t) => {
  assertSays(
    "articles/in-our-system/durable-object.md",
    "The object calls no other service between its read and its write.",
  );
  const edits = [
    [METHOD, `async ${METHOD} const old = this.balance(); ${CALL}`],
    ["this.balance() + amount", "old + amount"],
  ];
  const { adjust, balance } = await start(t, edits, pauseUntilTwoArrive());
  assert.deepEqual(await Promise.all([adjust("a", 20), adjust("b", 20)]), ["200 applied", "200 applied"]);
  assert.equal(await balance(), 20);
});
