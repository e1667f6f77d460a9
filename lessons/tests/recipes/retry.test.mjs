// Which errors end the retry loop, and what the pool does behind PgBouncer.

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { intercept } from "./harness/faults.mjs";
import { startPgBouncer } from "./harness/pgbouncer.mjs";
import { ADJUST, LEASE, PURCHASE, REDIS, SWAP, TRANSFER } from "./harness/programs.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();
const warn = mock.method(console, "warn", () => {});

test("a permanent error has a code, and is not retried", async (t) => {
  assertSays(
    "articles/in-our-system/run.md",
    "The loop stops at once at an error whose `code` says that the same call would fail again:",
  );
  const { recipes, db, clients, shop } = await World.create(t, stores);
  const used = { account: shop, id: "used", amount: 5 };
  const move = (changes) => recipes.transfer(db, { from: shop, to: "missing", id: "new", amount: 1, ...changes });
  await recipes.adjust(db, used);
  const cases = [
    ["not_found", move],
    ["key_reused", () => move({ id: "used" })],
    ["invalid", () => move({ to: shop })],
    ["23514", () => recipes.adjust(db, { ...used, id: "new", amount: Number.MAX_SAFE_INTEGER })],
    ["22021", () => recipes.adjust(db, { ...used, id: "\0" })],
    ["42P01", () => db.query("SELECT FROM missing")],
  ];
  for (const { change } of [ADJUST, SWAP, LEASE, REDIS]) {
    const mistakes = {
      invalid: { amount: 0.5 },
      key_reused: { amount: 6 },
      not_found: { account: "missing", id: "new" },
    };
    for (const [code, fields] of Object.entries(mistakes)) {
      cases.push([code, () => change(recipes, clients, { ...used, ...fields })]);
    }
  }
  for (const [code, call] of cases) {
    const counted = t.mock.fn(call);
    await assert.rejects(recipes.retry(counted, 1000), { code });
    assert.equal(counted.mock.callCount(), 1, code);
  }
});

test("the loop gets every recipe an outcome despite contention and a lost request", async (t) => {
  assertSays(
    "articles/in-our-system/run.md",
    "It retries a timeout, a lost connection, a `LeaseError` and a `ConflictError`, and passes each one to `onRetry`, which logs it by default.",
  );
  const world = await World.create(t, stores);
  await ADJUST.run(world, world.clients, { id: "funds", amount: 100 });
  const calls = [ADJUST, TRANSFER, PURCHASE, SWAP, SWAP, LEASE, LEASE, REDIS, REDIS].map((program, n) => {
    const clients = intercept(world.clients, 1, () => Promise.reject(new TypeError("fetch failed")));
    return world.recipes.retry(() => program.run(world, clients, { id: `call-${n}`, amount: 1 }));
  });
  await Promise.all(calls);
  assert.equal((await world.observe()).money.shop, 100 + 7 + TRANSFER.effect().shop + PURCHASE.effect().shop);
});

test("the loop throws a programming error after five attempts, and reports the first four", async (t) => {
  assertSays("articles/in-our-system/run.md", "A likely bug, such as a `ReferenceError`, gets only five attempts.");
  const { recipes } = await World.create(t, stores);
  const bugs = [
    [ReferenceError, new Function("refnud")],
    [TypeError, new Function("null.amount")],
    [TypeError, () => fetch("not a URL")],
  ];
  const attempts = bugs.map(async ([type, call]) => {
    const reported = [];
    await assert.rejects(
      recipes.retry(call, undefined, (error) => reported.push(error.name)),
      type,
    );
    assert.deepEqual(reported, Array(4).fill(type.name));
  });
  await Promise.all(attempts);
});

test("the loop outlasts a service that is down, although fetch throws a TypeError, and warns each time", async (t) => {
  const { recipes, receiver } = await World.create(t, stores);
  const { port } = receiver;
  receiver.stop();
  t.mock.method(Math, "random", () => 0);
  warn.mock.resetCalls();
  let attempts = 0;
  const call = async () => (++attempts > 8 ? "applied" : fetch(`http://127.0.0.1:${port}`));
  assert.equal(await recipes.retry(call), "applied");
  const warnings = warn.mock.calls.map(({ arguments: [text] }) => text);
  assert.deepEqual(warnings, Array(8).fill("Retrying after TypeError: fetch failed"));
});

test("the loop throws the last error when its time is up", async (t) => {
  const { recipes } = await World.create(t, stores);
  let minutes = 0;
  t.mock.method(performance, "now", () => minutes * 60_000);
  await assert.rejects(
    recipes.retry(() => Promise.reject(new Error(`after ${(minutes += 5)}`))),
    /after 15/,
  );
  await assert.rejects(recipes.retry(Promise.resolve()), TypeError);
});

for (const mode of ["session", "transaction"]) {
  test(`behind PgBouncer in ${mode} mode, the first error has settings that make the pool work`, async (t) => {
    assertSays(
      "articles/in-our-system/run.md",
      "Behind PgBouncer, the first call fails at once with the two settings to change.",
    );
    const world = await World.create(t, stores);
    const { recipes, db, schema } = world;
    await db.query(`CREATE ROLE ${schema} LOGIN SUPERUSER`);
    const connect = async (settings) => {
      const pooler = await startPgBouncer(stores.postgres, schema, `pool_mode = ${mode}\n${settings}`);
      const pool = recipes.createPool(pooler.url);
      t.after(() => pool.end().finally(pooler.stop));
      return pool;
    };
    const rejected = await connect("");
    const error = await recipes.retry(() => rejected.query("SELECT")).catch((thrown) => thrown);
    assert.equal(error.code, "misconfigured");
    const [, statement, , setting] = error.message.split("`");
    await db.query(`SET LOCAL ROLE ${schema}; ${statement}`);

    // The role has the name of the world's schema, so the default search path finds its tables.
    const pool = await connect(setting);
    assert.deepEqual((await pool.query("SHOW statement_timeout")).rows, [{ statement_timeout: "4s" }]);
    assert.equal(await PURCHASE.run(world, { db: pool }, { id: "cart" }), "bought");
    assert.equal(await LEASE.run(world, { db: pool }, { id: "refund", amount: 5 }), "applied");
  });
}
