// Tests what `timeout` and `expired` guarantee, on a clock that the tests control.

import assert from "node:assert/strict";
import { beforeEach, describe, test } from "node:test";

import { clock } from "./clock.mjs";
import { API_TOKEN, LANGUAGE, RETENTION_MS } from "./server.mjs";
import { expect, HOUR, LIMIT, open, server, settled, transfer } from "./support.mjs";

/** Opens two accounts for a transfer of $30. `run` and `status` check the outcome. */
async function setUp(id, overrides) {
  const [payer, payee] = [id, `gated-${id}`];
  await open(payer, payee);
  const timing = { createdAt: clock.now, notAfterMs: clock.now + 100, ...overrides };
  const body = { ...transfer(payer, payee, 30), ...timing };
  const run = (outcome, changes) => expect(`transactions/${id}/run`, { ...body, ...changes }, { outcome });
  const status = (outcome) => expect(`transactions/${id}/status`, timing, { outcome });
  return { run, status, both: (outcome) => status(outcome).then(() => run(outcome)) };
}

async function restart(retentionMs) {
  await server.crash({ API_TOKEN, RETENTION_MS: retentionMs });
  await clock.advance(0);
}

describe("a deadline", LIMIT, () => {
  beforeEach(() => clock.advance(0));

  test("includes its last millisecond, and does not stop a transfer that has started", async () => {
    const { run, status, both } = await setUp("slow");
    await clock.advance(100);
    await status("unknown");
    const running = run("committed");
    const prepare = await server.intercept("gated-slow", "prepare");
    await clock.advance(1);
    await status("preparing");
    prepare.deliver();
    await running;
    await both("committed");
  });

  test("from a slow clock is met only if it allows for the skew", async () => {
    const slowClock = clock.now - 60_000;
    const { run: tight } = await setUp("tight", { createdAt: undefined, notAfterMs: slowClock + 30_000 });
    await tight("timeout");
    const { run: generous } = await setUp("generous", { createdAt: undefined, notAfterMs: slowClock + 300_000 });
    await generous("committed");
  });

  for (const method of ["run", "status"]) {
    test(`is final once ${method} reports timeout, despite a later deadline or an earlier clock`, async () => {
      const txn = await setUp(method);
      await clock.advance(101);
      assert.deepEqual(await txn[method]("timeout"), { outcome: "timeout" });
      await txn.run("timeout", { notAfterMs: clock.now + HOUR });
      await txn.run("timeout", { notAfterMs: undefined });
      await clock.advance(-101);
      await txn.both("timeout");
      await expect(`transactions/${method}/status`, {}, { outcome: "timeout" });

      await clock.advance(2 * RETENTION_MS, method);
      await txn.both("expired");
      const { kv, alarm } = await server.control(`transactions/${method}`, "dump");
      assert.deepEqual([kv, alarm], [{}, null]);
      await settled(method, 100);
    });
  }

  test("stays final while a stored tombstone is too young to prune", async () => {
    const { both } = await setUp("stored");
    const tombstone = { typescript: { createdAt: 3_900_000_000_000 }, rust: '{"createdAt":3900000000000}' }[LANGUAGE];
    await server.control("transactions/stored", "restore", { schema: [], requests: [], kv: { tombstone }, alarm: 1 });
    await clock.advance(0, "stored");
    await both("timeout");
  });

  test("works without createdAt, and then nothing is pruned", async () => {
    const paid = await setUp("undated", { createdAt: undefined });
    const missed = await setUp("missed", { createdAt: undefined });
    await paid.run("committed");
    await clock.advance(101);
    await missed.run("timeout");
    await clock.advance(HOUR, "undated", "missed");
    await paid.run("committed");
    await missed.run("timeout", { notAfterMs: undefined });
  });

  test("works with a createdAt in the future", async () => {
    const { run, both } = await setUp("future", { createdAt: clock.now + HOUR });
    await run("committed");
    await clock.advance(HOUR, "future");
    await both("committed");
    await clock.advance(2 * RETENTION_MS, "future");
    await both("expired");
  });

  test("does not extend the retention period", async () => {
    const { status, both } = await setUp("distant", { notAfterMs: clock.now + HOUR });
    await clock.advance(RETENTION_MS);
    await status("unknown");
    await clock.advance(1);
    await both("expired");
    await clock.advance(HOUR);
    await both("expired");
  });

  test("does not hide a pruned operation, within the documented limits for the clock and RETENTION_MS", async () => {
    // A transaction's first alarm fires after 5 seconds, so the default period is too short for this test.
    await restart(HOUR);
    const { run, status, both } = await setUp("pruned");
    await run("committed");
    const timing = { createdAt: clock.now, notAfterMs: clock.now + 100 };
    const others = Object.entries({
      "shards/1/apply": { opId: "a", key: "k", delta: 1, ...timing },
      "leases/pruned/acquire": { holder: "a", requestId: "a", ttlMs: 1, ...timing },
      "resources/pruned/write": { token: 1, writeId: "a", key: "k", value: "v", ...timing },
    });
    await server.call("resources/pruned/claim", { token: 1 });
    for (const [path, body] of others) await server.call(path, body);

    await clock.advance(2 * HOUR - 1, "pruned");
    await both("committed");
    await clock.advance(1, "pruned");
    await both("expired");
    for (const [path, body] of others) await expect(path, body, { outcome: "expired" });

    await restart(1.5 * HOUR);
    await clock.advance(1 - HOUR / 2);
    await both("expired");

    // Past the limits, a coordinator cannot tell that it pruned a record. The other classes have a watermark.
    await clock.advance(-1);
    await status("timeout");
    for (const [path, body] of others) await expect(path, body, { outcome: "expired" });
    await settled("pruned", 70);
  });
});
