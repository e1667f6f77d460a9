// Runs the recipes beside transactions that reference their rows. safeguards.test.mjs puts FOR UPDATE back.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import * as keys from "./harness/foreign-keys.mjs";
import { ADJUST, LEASE, MESSAGE, PURCHASE, REDIS, SWAP, TRANSFER } from "./harness/programs.mjs";
import { startStores } from "./harness/services.mjs";
import { transaction } from "./harness/sql.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

for (const program of [ADJUST, TRANSFER]) {
  test(`two transactions that reference the account and then call ${program.name} don't deadlock`, async (t) =>
    keys.referenceThenCall(await World.create(t, stores), [program]));
}

test("a purchase doesn't deadlock with a transaction that references its products in the opposite order", async (t) => {
  await keys.cartIsSavedDuringPurchase(await World.create(t, stores));
});

for (const program of [ADJUST, TRANSFER, PURCHASE, SWAP, LEASE, REDIS, MESSAGE]) {
  test(`${program.name} doesn't wait for a transaction that references the account`, async (t) =>
    keys.referenceBlocksNothing(await World.create(t, stores), [program]));
}

test("a sender doesn't skip a message that an open transaction references", async (t) => {
  const world = await World.create(t, stores);
  const { recipes, db, clients, shop } = world;
  await recipes.adjustAndEnqueue(db, { account: shop, id: "a", amount: 5 });
  await db.query("CREATE TABLE notes (message text REFERENCES messages)");
  await transaction(db, async (tx) => {
    await tx.query("INSERT INTO notes VALUES ('a')");
    assert.equal(await recipes.sendNextMessage(db, clients.notify), true);
  });
});

test("the pages that recommend a row lock name its mode", () => {
  assertSays(
    "articles/in-our-system/one-transaction.md",
    "`FOR NO KEY UPDATE` locks each row that it returns until the transaction ends, so those rows can't change between the read and the write.",
    "The better-known `FOR UPDATE` also blocks inserts that reference the row through a foreign key, and can deadlock with them.",
  );
  assertSays(
    "course/the-paused-holder/text.md",
    "In PostgreSQL, prefer `FOR NO KEY UPDATE`, which doesn't block foreign key checks.",
  );
});

for (const program of [ADJUST, TRANSFER]) {
  test(`${program.name}'s outcome in the caller's transaction is final only after COMMIT`, async (t) => {
    const world = await World.create(t, stores);
    const run = (db) => program.run(world, { db }, { id: "a", amount: 5 });
    const outcomes = [await transaction(world.db, run, { end: "ROLLBACK" }), await transaction(world.db, run)];
    assert.deepEqual([...outcomes, await run(world.db)], ["applied", "applied", "duplicate"]);
    assertSays(
      "recipes/adjust.mjs",
      "`adjust` and `transfer` can run inside your own transaction, as in messages.mjs, but then report their outcome only after its COMMIT.",
    );
  });
}
