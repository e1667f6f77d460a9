// A resource's row, over HTTP.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Lab, assertProblem, serverForTests } from "./support.mjs";

const holder = serverForTests();

const select = (lab, more = {}) => lab.ask("resources/item/select", more);
const modify = (lab, change, more = {}) => lab.ask("resources/item/modify", { change, ...more });

test("a row keeps its columns through a crash, until it is deleted", async () => {
  const lab = await Lab.create(holder.server);
  const columns = { name: 'café "x"', due_ms: 1_800_000_000_000, sent: false, owner: null };
  assert.equal((await modify(lab, { set: { sent: true } })).outcome, "not_found");
  assert.deepEqual(await modify(lab, { insert: columns }), { outcome: "modified", columns });
  assert.equal((await modify(lab, { insert: columns })).outcome, "exists");
  assert.equal((await modify(lab, { add: { name: 1 } })).outcome, "invalid");
  await lab.control("resource/item", "crash", { at: "now" });
  assert.deepEqual(await select(lab), { outcome: "selected", columns });
  assert.deepEqual(await modify(lab, "delete"), { outcome: "modified", columns: null });
  assert.deepEqual(await select(lab), { outcome: "selected", columns: null });
});

test("concurrent conditional writes never oversell, even with `atomic_write` off", async () => {
  const lab = await Lab.create(holder.server);
  await lab.rules("resource/item", { atomic_write: false });
  await modify(lab, { insert: { stock: 2 } });
  const filters = [{ column: "stock", comparison: "greater", value: 0 }];
  const replies = await Promise.all([1, 2, 3, 4].map(() => modify(lab, { add: { stock: -1 } }, { filters })));
  assert.deepEqual(replies.map(({ outcome }) => outcome).toSorted(), [
    "modified",
    "modified",
    "unmatched",
    "unmatched",
  ]);
  assert.deepEqual((await select(lab)).columns, { stock: 0 });
});

test("a token must be that of the latest claim", async () => {
  const lab = await Lab.create(holder.server);
  await lab.ask("resources/item/claim", { lease: "orders", token: 2 });
  const insert = async (token) => (await modify(lab, { insert: {} }, { lease: "orders", token })).outcome;
  assert.deepEqual([await insert(1), await insert(3), await insert(2)], ["fenced", "not_claimed", "modified"]);
});

test("a malformed statement gets a 400 that names the cause", async () => {
  const lab = await Lab.create(holder.server);
  for (const [body, cause] of [
    [{ change: { set: { price: 1.5 } } }, /whole number/],
    [{ change: { set: { name: "x".repeat(201) } } }, /201 bytes/],
    [{ change: "delete", token: 1 }, /`token` needs `lease`/],
  ]) {
    assertProblem(await lab.call("POST", "/resources/item/modify", body), 400, cause);
  }
});
