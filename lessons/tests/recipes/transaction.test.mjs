// What the transaction recipe promises, beyond the sweeps that run it beside the other recipes.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { PAUSE, startWithFault } from "./harness/faults.mjs";
import { ADJUST, LARGE_PURCHASE, PURCHASE, RIVAL_PURCHASE } from "./harness/programs.mjs";
import { COMMIT_STEP, oppositeCartsFinish, pausedBuyerIsDisconnected } from "./harness/scenarios.mjs";
import { injectEachFault, interleave, untilDoneOrBlocked } from "./harness/schedules.mjs";
import { startStores } from "./harness/services.mjs";
import { MUG_PRICE, World } from "./harness/world.mjs";

const stores = await startStores();
const BOUGHT = { outcome: "bought", paid: MUG_PRICE };

const buy = ({ recipes, shop, mug, clients }, changes, { db } = clients) =>
  recipes.purchase(db, { account: shop, id: "cart", items: { [mug]: 1 }, ...changes });

for (const [title, scenario, programs] of [
  ["a paused caller blocks others until its timeout, and then can't commit", pausedBuyerIsDisconnected],
  ["carts in opposite orders don't deadlock", oppositeCartsFinish],
  ["two accounts can't both buy the last items", interleave, [PURCHASE, RIVAL_PURCHASE]],
  ["a rejection stays final after a deposit", injectEachFault, [LARGE_PURCHASE, ADJUST]],
]) {
  test(title, async (t) => scenario(await World.create(t, stores), programs));
}

test("after a lost reply to COMMIT, a retry gets the stored result", async (t) => {
  assertSays(
    "articles/in-our-system/one-transaction.md",
    "Its retry waits for the account's lock, and then either finds the stored result or makes the purchase.",
  );
  const world = await World.create(t, stores);
  await startWithFault(world, (clients) => assert.rejects(buy(world, {}, clients)), "loses the reply to", COMMIT_STEP);
  const committed = await world.observe();
  await world.db.query("UPDATE products SET price = 1");
  assert.deepEqual([committed.money.mugs, await buy(world), await world.observe()], [-1, BOUGHT, committed]);
});

test("a concurrent duplicate waits for the commit, and gets the same result", async (t) => {
  const world = await World.create(t, stores);
  const first = await startWithFault(world, (clients) => buy(world, {}, clients), PAUSE, COMMIT_STEP);
  const second = buy(world);
  await untilDoneOrBlocked(world, second);
  assert.deepEqual([await first.resume(), await second, (await world.observe()).money.mugs], [BOUGHT, BOUGHT, -1]);
});

test("bad input, a missing row and a reused key change nothing", async (t) => {
  const world = await World.create(t, stores);
  const { recipes, db, shop, other, mug } = world;
  for (const items of [undefined, null, "mug", [1], {}, { [mug]: 0 }, { [mug]: -1 }, { [mug]: "1" }, { "": 1 }]) {
    await assert.rejects(buy(world, { items }), { code: "invalid" });
  }
  for (const missing of [{ account: "missing" }, { items: { [mug]: 6, missing: 1 } }]) {
    await assert.rejects(buy(world, missing), { code: "not_found" });
  }
  assert.deepEqual(await buy(world), BOUGHT);
  await recipes.adjust(db, { account: shop, id: "refund", amount: 5 });
  const before = await world.observe();
  for (const reuse of [{ items: { [mug]: 2 } }, { account: other }, { id: "refund" }]) {
    await assert.rejects(buy(world, reuse), { code: "key_reused" });
  }
  await assert.rejects(recipes.adjust(db, { account: shop, id: "cart", amount: 5 }), { code: "key_reused" });
  assert.deepEqual(await buy(world, { id: "many", items: { [mug]: 6 } }), { outcome: "out_of_stock", paid: 0 });
  assert.deepEqual(await buy(world, { id: "costly", items: { [mug]: 4 } }), { outcome: "insufficient_funds", paid: 0 });
  assert.deepEqual(await world.observe(), before);
});

test("work that swallows a statement's error is not reported as committed", async (t) => {
  const { recipes, db } = await World.create(t, stores);
  await assert.rejects(
    recipes.inTransaction(db, (tx) => tx.query("SELECT 1 / 0").catch(String)),
    /Nothing was stored/,
  );
});
