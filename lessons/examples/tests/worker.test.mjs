// Tests the Worker through its HTTP API, on workerd. The Rust and TypeScript Workers share this suite.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import { API_TOKEN, eventually, RETENTION_MS, Server } from "./server.mjs";

const MAX_AMOUNT = 1_000_000_000_000;
const HOUR = 3_600_000;
const LIMIT = { timeout: 120_000 };

const server = new Server();
before(() => server.start());
after(() => server.stop());

/** Calls a method, and checks the fields of its result that `expected` names. */
async function expect(path, body, expected) {
  const result = await server.call(path, body);
  assert.deepEqual(result, { ...result, ...expected });
  return result;
}

const range = (length) => Array.from({ length }, (_, index) => index);
const open = (...names) =>
  Promise.all(names.map((name) => expect(`accounts/${name}/open`, { balance: 100 }, { outcome: "opened" })));
const settled = (name, balance) => expect(`accounts/${name}/read`, {}, { balance, available: balance, holds: [] });
const finished = (id, outcome) => eventually(() => expect(`transactions/${id}/status`, {}, { outcome, pending: [] }));
const leg = (account, delta) => ({ account, delta });
const transfer = (from, to, amount) => ({ legs: [leg(from, -amount), leg(to, amount)] });

describe("HTTP API", LIMIT, () => {
  test("requires the bearer token", async () => {
    for (const header of [
      undefined,
      "Bearer",
      API_TOKEN,
      `Bearer ${API_TOKEN}x`,
      `Bearer ${API_TOKEN.toUpperCase()}`,
    ]) {
      const headers = header ? { Authorization: header } : {};
      const response = await server.fetch("accounts/private/open", { headers, body: '{"balance":1}' });
      assert.deepEqual([response.status, response.headers.get("WWW-Authenticate")], [401, "Bearer"]);
    }
    await expect("accounts/private/read", undefined, { outcome: "not-open" });
  });

  test("serves nothing until a token is configured", async (t) => {
    const unconfigured = new Server();
    t.after(() => unconfigured.stop());
    await unconfigured.start({});
    const response = await unconfigured.fetch("accounts/a/read", { headers: { Authorization: "Bearer undefined" } });
    assert.equal(response.status, 500);
    assert.match((await response.json()).error, /API_TOKEN is not set/);
  });

  test("rejects unknown routes and methods", async () => {
    for (const path of ["", "locks/a/read", "accounts/a", "accounts/a/read/more", "transactions/a/alarm"]) {
      assert.equal((await server.fetch(path)).status, 404, path);
    }
    assert.equal((await server.fetch("accounts/a/read", { method: "GET" })).status, 405);
  });

  test("names the invalid field and writes nothing", async () => {
    const acquire = { holder: "a", requestId: "r", ttlMs: HOUR };
    const write = { token: 1, writeId: "w", key: "k", value: "v" };
    const rejects = async (path, body, field) => {
      const response = await server.fetch(path, { body });
      assert.equal(response.status, 400, `${path} ${body.slice(0, 200)}`);
      assert.match((await response.json()).error, new RegExp(field));
    };
    for (const [path, valid, field, values] of [
      ["leases/invalid/acquire", acquire, "ttlMs", [undefined, "1000", 0, -1, HOUR + 1]],
      ["leases/invalid/acquire", acquire, "holder", [null, "", "a b", "x".repeat(65)]],
      ["leases/invalid/acquire", acquire, "createdAt", [Math.floor(Date.now() / 1000), Date.now() * 1000]],
      ["resources/invalid/claim", {}, "token", [undefined, null, "9", 5.5, 0, 2 ** 53]],
      ["resources/invalid/write", write, "value", [7, "é".repeat(4097)]],
      ["accounts/invalid/open", {}, "balance", [-1, MAX_AMOUNT + 1]],
      ["accounts/invalid/prepare", { txnId: "t" }, "delta", ["-500", 0.1]],
      ["transactions/invalid/run", {}, "legs", [undefined, [], range(17).map((n) => leg(`a${n}`, 0))]],
      ["transactions/invalid/run", {}, "legs", [transfer("a", "a", 1).legs, [leg("a", -1), leg("b", 2)]]],
    ]) {
      for (const value of values) await rejects(path, JSON.stringify({ ...valid, [field]: value }), field);
    }
    for (const body of ["{", "null", "[]", "{}".padEnd(65_537)]) await rejects("accounts/invalid/read", body, "body");
    for (const path of ["shards/07/seal", "shards/x/seal", "accounts/a%20b/read", "accounts//read"])
      await rejects(path, "", "name");

    await expect("leases/invalid/acquire", acquire, { outcome: "granted", token: 1 });
    await expect("resources/invalid/claim", { token: 1 }, { outcome: "claimed" });
    await expect("resources/invalid/write", { ...write, value: "\0".repeat(8192) }, { outcome: "applied", version: 1 });
    await expect("accounts/invalid/read", {}, { outcome: "not-open" });
    await expect("transactions/invalid/status", {}, { outcome: "unknown" });
  });
});

describe("shard", LIMIT, () => {
  test("applies concurrent, duplicated operations once each, without gaps", async () => {
    const apply = (n) => server.call("shards/0/apply", { opId: `op${n % 15}`, key: "k", delta: 2 });
    const results = await Promise.all(range(30).map(apply));
    for (const outcome of ["applied", "duplicate"]) {
      const sequences = results.filter((result) => result.outcome === outcome).map((result) => result.sequence - 1);
      assert.deepEqual(new Set(sequences), new Set(range(15)));
    }
    await expect("shards/0/apply", { opId: "op0", key: "k", delta: 3 }, { outcome: "conflict" });
    await expect("shards/0/apply", { opId: "big", key: "k", delta: MAX_AMOUNT }, { outcome: "overflow" });
    await expect("shards/0/read", { key: "k" }, { sequence: 15, value: 30 });
  });

  test("answers retries but rejects new operations once it is sealed", async () => {
    const operation = { opId: "a", key: "k", delta: 1 };
    await expect("shards/1/apply", operation, { outcome: "applied" });
    await expect("shards/1/seal", {}, { outcome: "sealed" });
    await expect("shards/1/apply", operation, { outcome: "duplicate", value: 1 });
    await expect("shards/1/apply", { ...operation, opId: "b" }, { outcome: "sealed" });
  });

  test("prunes only old records, and never applies a pruned operation again", async () => {
    for (const [opId, createdAt, outcome] of [
      ["old", Date.now() - HOUR, "expired"],
      ["recent", Date.now() + HOUR, "duplicate"],
      ["undated", undefined, "duplicate"],
    ]) {
      await expect("shards/2/apply", { opId, key: "k", delta: 1, createdAt }, { outcome: "applied" });
      await expect("shards/2/apply", { opId, key: "k", delta: 1, createdAt }, { outcome });
    }
    await expect("shards/2/read", { key: "k" }, { value: 3 });
  });
});

describe("lease authority", LIMIT, () => {
  const request = (requestId, ttlMs = HOUR) => ({ holder: "worker", requestId, ttlMs });

  test("grants one of many concurrent requests, even from holders with the same name", async () => {
    const results = await Promise.all(range(8).map((n) => server.call("leases/race/acquire", request(`r${n}`))));
    assert.deepEqual(results.map((result) => result.outcome).toSorted(), ["granted", ...Array(7).fill("held")]);
  });

  test("returns the same grant to a retry, and none to a duplicate after release", async () => {
    await expect("leases/retry/acquire", request("a"), { outcome: "granted", token: 1, ttlMs: HOUR });
    await expect("leases/retry/acquire", request("a"), { outcome: "granted", token: 1 });
    await expect("leases/retry/release", { token: 1 }, { outcome: "released" });
    await expect("leases/retry/acquire", request("a"), { outcome: "lost" });
    await expect("leases/retry/acquire", request("b"), { outcome: "granted", token: 2 });
  });

  test("does not let a stale token renew or release", async () => {
    await expect("leases/stale/acquire", request("a", 1), { token: 1 });
    await eventually(() => expect("leases/stale/acquire", request("b"), { outcome: "granted", token: 2 }));
    await expect("leases/stale/renew", { token: 1, ttlMs: HOUR }, { outcome: "lost" });
    await expect("leases/stale/release", { token: 1 }, { outcome: "lost" });
    await expect("leases/stale/release", { token: 2 }, { outcome: "released" });
    await expect("leases/stale/renew", { token: 1, ttlMs: HOUR }, { outcome: "lost" });
  });

  test("extends a lease on renewal, and never shortens it", async () => {
    await expect("leases/renew/acquire", request("a", HOUR / 4), { token: 1 });
    await expect("leases/renew/renew", { token: 1, ttlMs: HOUR }, { outcome: "renewed", token: 1, ttlMs: HOUR });
    const { ttlMs } = await expect("leases/renew/renew", { token: 1, ttlMs: 1 }, { outcome: "renewed" });
    assert(ttlMs > HOUR / 2);
  });
});

describe("fenced resource", LIMIT, () => {
  test("fences a stale token on every key, before the new holder's first write", async () => {
    const write = (token, writeId, key = "k") => ({ token, writeId, key, value: writeId });
    const fenced = { outcome: "fenced", highWaterMark: 10 };
    await expect("resources/fence/write", write(9, "a"), { outcome: "unclaimed" });
    await expect("resources/fence/claim", { token: 9 }, { outcome: "claimed" });
    await expect("resources/fence/write", write(9, "a"), { outcome: "applied", version: 1 });
    await expect("resources/fence/write", write(9, "b"), { outcome: "applied", version: 2 });
    await expect("resources/fence/claim", { token: 10 }, { outcome: "claimed" });
    await expect("resources/fence/claim", { token: 9 }, fenced);
    await expect("resources/fence/write", write(9, "c"), fenced);
    await expect("resources/fence/write", write(9, "d", "other"), fenced);
    await expect("resources/fence/read", { key: "k" }, { value: "b", version: 2 });
    await expect("resources/fence/read", { key: "other" }, { value: null, version: 0 });
  });

  test("recognizes a duplicate write under an old or a new token", async () => {
    const write = { token: 1, writeId: "w", key: "k", value: "first" };
    await server.call("resources/retry/claim", { token: 1 });
    await expect("resources/retry/write", write, { outcome: "applied" });
    await server.call("resources/retry/claim", { token: 2 });
    await expect("resources/retry/write", { ...write, token: 2, writeId: "x", value: "second" }, { version: 2 });
    await expect("resources/retry/write", write, { outcome: "duplicate", version: 1 });
    await expect("resources/retry/write", { ...write, token: 2 }, { outcome: "duplicate", version: 1 });
    await expect("resources/retry/write", { ...write, token: 2, value: "other" }, { outcome: "conflict" });
    await expect("resources/retry/read", { key: "k" }, { value: "second" });
  });
});

describe("account", LIMIT, () => {
  test("counts every pending debit and no pending credit", async () => {
    await open("holds");
    for (const [txnId, delta, reason] of [
      ["credit", 500],
      ["a", -40],
      ["b", -40],
      ["b", -40],
      ["b", -10, "conflict"],
      ["c", -21, "insufficient-funds"],
      ["d", MAX_AMOUNT - 599, "overflow"],
      ["e", -20],
    ]) {
      await expect("accounts/holds/prepare", { txnId, delta }, reason ? { vote: "no", reason } : { vote: "yes" });
    }
    await expect("accounts/holds/open", { balance: 7 }, { outcome: "exists" });
    await expect("accounts/holds/read", {}, { balance: 100, available: 0 });
  });

  test("settles a transaction once, whatever order its messages arrive in", async () => {
    await open("order");
    await expect("accounts/order/commit", { txnId: "a" }, { outcome: "unknown" });
    await expect("accounts/order/abort", { txnId: "a" }, { outcome: "aborted" });
    await expect("accounts/order/prepare", { txnId: "a", delta: -30 }, { vote: "no", reason: "settled" });
    await expect("accounts/order/prepare", { txnId: "b", delta: -30 }, { vote: "yes" });
    for (const method of ["commit", "commit", "abort"]) {
      await expect(`accounts/order/${method}`, { txnId: "b" }, { outcome: "committed" });
    }
    await settled("order", 70);
  });

  test("never prunes a hold, and rejects a PREPARE whose tombstone was pruned", async () => {
    await open("pruned");
    const held = { txnId: "held", delta: -30, createdAt: Date.now() - HOUR };
    const late = { ...held, txnId: "late" };
    await expect("accounts/pruned/prepare", held, { vote: "yes" });
    await expect("accounts/pruned/abort", late, { outcome: "aborted" });
    await expect("accounts/pruned/abort", late, { outcome: "expired" });
    await expect("accounts/pruned/prepare", late, { vote: "no" });
    await expect("accounts/pruned/read", {}, { holds: [held] });
    await expect("accounts/pruned/commit", held, { outcome: "committed" });
    await settled("pruned", 70);
  });
});

describe("coordinator", LIMIT, () => {
  test("commits a transfer once, and rejects its ID for another transfer", async () => {
    await open("alice", "bob");
    const run = () => expect("transactions/rent/run", transfer("alice", "bob", 30), { outcome: "committed" });
    await Promise.all([run(), run()]);
    await run();
    await expect("transactions/rent/run", transfer("alice", "bob", 31), { outcome: "conflict" });
    await settled("alice", 70);
    await settled("bob", 130);
  });

  test("keeps an abort even after its cause is gone", async () => {
    await open("carol");
    await expect("transactions/typo/run", transfer("carol", "dave", 30), { outcome: "aborted", pending: [] });
    await open("dave");
    await expect("transactions/typo/run", transfer("carol", "dave", 30), { outcome: "aborted" });
    await settled("carol", 100);
  });

  test("conserves money and never overdraws under concurrent transfers", async () => {
    const balances = { x: 100, y: 100, z: 100 };
    await open("x", "y", "z");
    const run = async (n) => {
      // Account x is asked for far more than it has.
      const body = n % 4 === 0 ? transfer("y", "x", 10) : transfer("x", "yz"[n % 2], 30 + n);
      const { outcome } = await server.call(`transactions/concurrent${n}/run`, body);
      await finished(`concurrent${n}`, outcome);
      if (outcome === "committed") for (const { account, delta } of body.legs) balances[account] += delta;
      return outcome;
    };
    assert.deepEqual(new Set(await Promise.all(range(12).map(run))), new Set(["committed", "aborted"]));
    for (const [name, balance] of Object.entries(balances)) {
      assert(balance >= 0);
      await settled(name, balance);
    }
  });

  test("does not let a slow run overturn the decision of its retry", async () => {
    await open("twice", "gated-twice");
    const run = () => expect("transactions/twice/run", transfer("twice", "gated-twice", 30), { outcome: "committed" });
    const slow = run();
    const prepare = await server.intercept("gated-twice", "prepare");
    const retry = run();
    (await server.intercept("gated-twice", "commit")).drop();
    await retry;
    prepare.drop();
    await slow;
    await settled("twice", 70);
    await settled("gated-twice", 130);
  });

  test("does not count a participant that an operator aborted as committed", async () => {
    await open("mixed", "gated-mixed");
    const run = server.call("transactions/mixed/run", transfer("mixed", "gated-mixed", 30));
    const commit = await server.intercept("gated-mixed", "commit");
    await expect("accounts/gated-mixed/abort", { txnId: "mixed" }, { outcome: "aborted" });
    commit.deliver();
    assert.deepEqual(await run, { outcome: "committed", pending: ["gated-mixed"] });
  });
});

// These tests wait for real timers and alarms, so they run concurrently.
describe("recovery", { ...LIMIT, concurrency: true }, () => {
  test("aborts when a participant does not respond", async () => {
    await open("silent", "gated-silent");
    const run = server.call("transactions/silent/run", transfer("silent", "gated-silent", 30));
    await server.intercept("gated-silent", "prepare");
    assert.deepEqual(await run, { outcome: "aborted", pending: [] });
    await settled("silent", 100);
  });

  test("resends a lost COMMIT until it is acknowledged", async () => {
    await open("lost", "gated-lost");
    const run = server.call("transactions/lost/run", transfer("lost", "gated-lost", 30));
    (await server.intercept("gated-lost", "commit")).drop();
    (await server.intercept("gated-lost", "commit")).drop();
    assert.deepEqual(await run, { outcome: "committed", pending: ["gated-lost"] });
    await finished("lost", "committed");
    await settled("gated-lost", 130);
  });

  test("prunes a finished transaction, and does not run it again", async () => {
    await open("erin", "frank");
    // Dated ahead, so that a slow computer cannot use up the short retention period before the first run.
    const body = { ...transfer("erin", "frank", 30), createdAt: Date.now() + 8 * RETENTION_MS };
    await expect("transactions/old/run", body, { outcome: "committed" });
    await finished("old", "unknown");
    await expect("transactions/old/run", body, { outcome: "expired" });
    await settled("erin", 70);
  });
});

describe("kill -9", LIMIT, () => {
  test("loses no grant, fencing token or idempotency key", async () => {
    const acquire = { holder: "a", requestId: "a", ttlMs: HOUR };
    const write = { token: 2, writeId: "w", key: "k", value: "v" };
    const operation = { opId: "a", key: "k", delta: 1 };
    await server.call("leases/crash/acquire", acquire);
    await server.call("resources/crash/claim", { token: 2 });
    await server.call("resources/crash/write", write);
    await server.call("shards/9/apply", operation);

    await server.crash();

    await expect("leases/crash/release", { token: 1 }, { outcome: "released" });
    await expect("leases/crash/acquire", { ...acquire, requestId: "b" }, { token: 2 });
    await expect("resources/crash/write", write, { outcome: "duplicate" });
    await expect("resources/crash/write", { ...write, token: 1, writeId: "x" }, { outcome: "fenced" });
    await expect("shards/9/apply", operation, { outcome: "duplicate", sequence: 1 });
  });

  test("aborts before the commit point and commits after it, without a client retry", async () => {
    await open("payer", "gated-early", "gated-late");
    const runs = Promise.allSettled([
      server.call("transactions/early/run", transfer("payer", "gated-early", 10)),
      server.call("transactions/late/run", transfer("payer", "gated-late", 30)),
    ]);
    await Promise.all([server.intercept("gated-early", "prepare"), server.intercept("gated-late", "commit")]);
    await eventually(() => expect("accounts/payer/read", {}, { balance: 70, available: 60 }));

    await server.crash();
    await runs;

    // Only the accounts are polled, so the alarms must wake the coordinators.
    await eventually(() =>
      Promise.all([settled("payer", 70), settled("gated-early", 100), settled("gated-late", 130)]),
    );
    await finished("early", "aborted");
    await finished("late", "committed");
  });
});
