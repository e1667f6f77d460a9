// Runs each pair of recipes on one account, with both callers stopped in mid-operation.

import { test } from "node:test";

import { ADJUST, MIXABLE, fromMissingRows } from "./harness/programs.mjs";
import { interleave } from "./harness/schedules.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

for (const program of MIXABLE) {
  test(`${program.name} can resume in the middle of a duplicate or of any recipe`, async (t) => {
    const world = await World.create(t, stores);
    await interleave(world, [program]);
    for (const other of MIXABLE) await interleave(world, [program, other]);
  });
}

test("two first deposits to a new account both count", async (t) => {
  await interleave(await World.create(t, stores), [ADJUST, ADJUST].map(fromMissingRows));
});
