// Leases, lock servers and providers whose clocks are held.

import assert from "node:assert/strict";
import { test } from "node:test";

import { evictAll } from "./eviction.mjs";
import { Lab, assertProblem, serverForTests } from "./support.mjs";

const holder = serverForTests();
/** Long ago, so that any use of the real clock expires a lease at once. */
const START_MS = 1_000_000;

const hold = async (lab, object, ms) =>
  (await lab.control(object, "time", { at_ms: START_MS + ms })).held_at_ms - START_MS;

test("a held lease has no alarm, and expires in the request that passes its deadline", async () => {
  const lab = await Lab.create(holder.server);
  await hold(lab, "lease/orders", 0);
  assert.equal((await lab.acquire({ holder: "A", ttl_ms: 30_000 })).expires_at_ms, START_MS + 30_000);
  assert.equal((await lab.inspect("leases/orders")).alarm_at_ms, null);
  await hold(lab, "lease/orders", 29_999);
  assert.equal((await lab.acquire({ holder: "B" })).outcome, "refused");
  await hold(lab, "lease/orders", 30_000);
  assert.deepEqual((await lab.kinds("lease/orders")).slice(-2), ["alarm_fired", "lease_expired"]);
  assert.equal((await lab.acquire({ holder: "B" })).token, 2);
});

test("a provider sets no alarm, and forgets a key after a day of held time", async () => {
  const lab = await Lab.create(holder.server);
  const charge = { action: "charge", amount: 49, idempotency_key: "invoice-7" };
  await lab.ask("providers/real/call", charge);
  assert.equal((await lab.inspect("providers/real")).alarm_at_ms, null);

  await hold(lab, "provider/stripe", 0);
  await lab.ask("providers/stripe/call", charge);
  await hold(lab, "provider/stripe", 86_399_999);
  assert.equal((await lab.ask("providers/stripe/call", charge)).outcome, "duplicate");
  await hold(lab, "provider/stripe", 86_400_000);
  assert.equal((await lab.kinds("provider/stripe")).at(-1), "key_forgotten");
  assert.equal((await lab.ask("providers/stripe/call", charge)).count, 2);
});

for (const [settlement, status, event] of [
  ["succeeds", "succeeded", "effect_performed"],
  ["fails", "requires_confirmation", "draft_failed"],
]) {
  test(`a processing draft ${settlement} after ten minutes of held time`, async () => {
    const lab = await Lab.create(holder.server);
    const retrieve = () => lab.ask("providers/stripe/retrieve", { draft: 1 });
    await hold(lab, "provider/stripe", 0);
    assert.equal((await retrieve()).outcome, "unknown");
    await lab.ask("providers/stripe/create", { action: "charge", amount: 49 });
    assert.equal((await lab.ask("providers/stripe/confirm", { draft: 1, settlement })).outcome, "processing");
    await hold(lab, "provider/stripe", 599_999);
    assert.equal((await lab.ask("providers/stripe/confirm", { draft: 1 })).outcome, "in_progress");
    await hold(lab, "provider/stripe", 600_000);
    assert.equal((await lab.kinds("provider/stripe")).at(-1), event);
    assert.deepEqual(await retrieve(), { outcome: "retrieved", status });
  });
}

test("a repeated or late request changes nothing", async () => {
  const lab = await Lab.create(holder.server);
  await hold(lab, "server/one", 500);
  const log = await lab.log();
  assert.deepEqual([await hold(lab, "server/one", 500), await hold(lab, "server/one", 0)], [500, 500]);
  assert.deepEqual(await lab.log(), log);
});

for (const tracing of [true, false]) {
  test(`the clock stays held through eviction and storage loss (tracing: ${tracing})`, async () => {
    const lab = await Lab.create(holder.server, { tracing });
    const lock = (value) => lab.ask("servers/one/lock", { value, ttl_ms: 30_000 });
    await hold(lab, "server/one", 0);
    await lock("A-1");
    await hold(lab, "server/one", 10_000);
    await evictAll(lab);
    assert.equal((await lock("B-1")).remaining_ms, 20_000);
    await lab.control("server/one", "crash", { at: "now", storage: "lost" });
    assert.equal((await lab.inspect("servers/one")).held_at_ms, START_MS + 10_000);
  });
}

test("a response tells curl how to let the lease expire, and other objects stay real", async () => {
  const lab = await Lab.create(holder.server);
  await hold(lab, "lease/orders", 0);
  assert.match((await lab.acquire({ holder: "A" })).detail, /clock is held/);
  const { detail } = await lab.acquire({ holder: "B" });
  const [, method, path, body] = /send `(\w+) (\S+)` with `(.+)`\.$/.exec(detail);
  assert.equal((await holder.server.fetch(path, { method, body })).status, 200);
  assert.equal((await lab.acquire({ holder: "B" })).outcome, "granted");
  assert.equal((await lab.acquire({ holder: "A" }, "other")).detail, undefined);
  assert.equal((await lab.inspect("leases/other")).held_at_ms, null);
});

test("an invalid request creates no object", async () => {
  const lab = await Lab.create(holder.server);
  for (const body of [{}, { at_ms: -1 }, { at_ms: "now" }, { at_ms: 2 ** 52 }, { at_ms: 1, by_ms: 1 }]) {
    assertProblem(await lab.call("PUT", "/objects/lease/orders/time", body), 400);
  }
  assertProblem(await lab.call("PUT", "/objects/transaction/rent/time", { at_ms: 1 }), 400);
  assert.deepEqual((await lab.inspect()).objects, []);
});
