// A deadline must count from the end of a lock wait. PostgreSQL's now() is the start of the transaction, and an
// UPDATE computes its new row before it waits.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LEASE } from "./harness/programs.mjs";
import { pauseInCompute } from "./harness/scenarios.mjs";
import { countBlocked, untilDoneOrBlocked } from "./harness/schedules.mjs";
import { startStores } from "./harness/services.mjs";
import { transaction } from "./harness/sql.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

const LOCK_LEASE = "SELECT FROM leases FOR UPDATE";

/** Makes `call` wait for `lock`, and then runs `meanwhile`. Returns the call's result, and when its wait ended. */
async function afterWaiting(world, lock, call, meanwhile = "") {
  let result;
  const endedAt = await transaction(world.db, async (tx) => {
    await tx.query(lock);
    result = call();
    await untilDoneOrBlocked(world, result);
    assert.equal(await countBlocked(world), 1, "the call waits");
    await tx.query(meanwhile);
    // As text, because a Date would drop the microseconds.
    return (await tx.query("SELECT clock_timestamp()::text AS time")).rows[0].time;
  });
  return { result: await result, endedAt };
}

/** Asserts that the table's only deadline is at least `seconds` after `start`. */
async function assertCountsFrom({ db }, start, table, column, seconds = 30) {
  const { rows } = await db.query(`SELECT extract(epoch FROM ${column} - $1) AS left FROM ${table}`, [start]);
  assert.ok(Number(rows[0].left) >= seconds, `${table}.${column} is only ${rows[0].left} s after the wait`);
}

const hold = (world, id) => pauseInCompute(world, LEASE, { account: world.shop, id, amount: 5 });

for (const [kind, lock] of Object.entries({ row: LOCK_LEASE, table: "LOCK TABLE leases" })) {
  test(`a grant that waited for a ${kind} lock lasts a whole TTL`, async (t) => {
    const world = await World.create(t, stores);
    if (kind === "row") await LEASE.run(world, world.clients, { id: "earlier", amount: 5 });
    const { result: finish, endedAt } = await afterWaiting(world, lock, () => hold(world, "a"));
    await assertCountsFrom(world, endedAt, "leases", "until");
    assert.equal(await finish(), "applied");
  });

  test(`a renewal that waited for a ${kind} lock lasts a whole TTL`, async (t) => {
    const world = await World.create(t, stores);
    t.mock.timers.enable({ apis: ["setInterval"] });
    let latest;
    const db = { query: (...statement) => (latest = world.db.query(...statement)) };
    const finish = await hold({ ...world, clients: { db } }, "a");
    const { endedAt } = await afterWaiting(world, lock, () => {
      t.mock.timers.tick(10_000);
      return latest;
    });
    await assertCountsFrom(world, endedAt, "leases", "until");
    assert.equal(await finish(), "applied");
  });
}

test("a caller gets a lease that expired while it waited", async (t) => {
  const world = await World.create(t, stores);
  const finish = await hold(world, "a");
  const compete = () => LEASE.run(world, world.clients, { id: "b", amount: 20 }).catch(String);
  const { result } = await afterWaiting(world, LOCK_LEASE, compete, "UPDATE leases SET until = clock_timestamp()");
  assert.deepEqual([result, await finish()], ["applied", "LeaseError"]);
});

test("a sender that waited for a table lock has its message for the whole 30 seconds", async (t) => {
  const world = await World.create(t, stores);
  const { recipes, db, clients, shop } = world;
  await recipes.adjustAndEnqueue(db, { account: shop, id: "a", amount: 5 });
  const { endedAt } = await afterWaiting(world, "LOCK TABLE messages", () =>
    recipes.sendNextMessage(db, clients.notify),
  );
  await assertCountsFrom(world, endedAt, "messages", "due_at");
});
