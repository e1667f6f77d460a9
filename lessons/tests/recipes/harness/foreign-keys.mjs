// Runs a recipe in a schema that has foreign keys, as most readers' schemas do. Inserting a row takes FOR KEY SHARE
// on the row that it references, which conflicts with FOR UPDATE, but not with FOR NO KEY UPDATE.

import assert from "node:assert/strict";

import { Operation, verify } from "./oracle.mjs";
import { untilDoneOrBlocked } from "./schedules.mjs";
import { transaction } from "./sql.mjs";

export const NO_DEADLOCK = "progress: a foreign key causes no deadlock";

/** Returns a function that inserts a row which references `id` in `table`. */
async function addForeignKey({ db }, table) {
  await db.query(`CREATE TABLE notes (parent text REFERENCES ${table})`);
  return (tx, id) => tx.query("INSERT INTO notes VALUES ($1)", [id]);
}

/**
 * Runs two transactions, each with the steps `[first, second]`. Both take their first step, and then the second
 * transaction continues once the first has ended or waits for a lock.
 */
async function assertBothCommit(world, ...transactions) {
  const ends = [];
  const turns = transactions.map(() => Promise.withResolvers());
  for (const [index, [first, second]] of transactions.entries()) {
    const started = Promise.withResolvers();
    const work = async (tx) => {
      started.resolve(await first(tx));
      await turns[index].promise;
      await second(tx);
    };
    ends.push(transaction(world.db, work).then(() => "committed", String));
    await Promise.race([started.promise, ends[index]]);
  }
  turns[0].resolve();
  await untilDoneOrBlocked(world, ends[0]);
  turns[1].resolve();
  assert.deepEqual(await Promise.all(ends), ["committed", "committed"], NO_DEADLOCK);
}

/** Two transactions each insert a row that references the account, and then call the recipe. */
export async function referenceThenCall(world, [program]) {
  const reference = await addForeignKey(world, "accounts");
  const steps = (id) => [(tx) => reference(tx, world.shop), (tx) => program.run(world, { db: tx }, { id, amount: 5 })];
  await assertBothCommit(world, steps("a"), steps("b"));
}

/** Another transaction saves a cart's lines, in the opposite order from the one in which `purchase` locks them. */
export async function cartIsSavedDuringPurchase(world) {
  const { db, recipes, shop, mug } = world;
  await recipes.addProduct(db, { id: "pen", price: 1, stock: 2 });
  const reference = await addForeignKey(world, "products");
  let bought;
  const saved = await transaction(db, async (tx) => {
    await reference(tx, "pen");
    const request = { account: shop, id: "cart", items: { [mug]: 1, pen: 1 } };
    bought = recipes.purchase(db, request).then(({ outcome }) => outcome, String);
    await untilDoneOrBlocked(world, bought);
    await reference(tx, mug);
  }).then(() => "saved", String);
  assert.deepEqual([saved, await bought], ["saved", "bought"], NO_DEADLOCK);
}

export const NO_WAIT = "progress: a foreign key's check blocks no recipe";

/** The recipe finishes while another transaction holds a new reference to the account. A deadlock needs that wait. */
export async function referenceBlocksNothing(world, [program]) {
  const reference = await addForeignKey(world, "accounts");
  const operation = new Operation(world, program, "a", 5);
  let call;
  const nOutcomes = await transaction(world.db, async (tx) => {
    await reference(tx, world.shop);
    call = operation.attempt();
    await untilDoneOrBlocked(world, call);
    return operation.outcomes.length;
  });
  await call;
  assert.ok(nOutcomes > 0, NO_WAIT);
  await verify(world, [operation]);
}
