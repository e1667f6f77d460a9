// Runs each recipe under every fault, beside a duplicate of itself and beside each other recipe.

import { test } from "node:test";

import { LEASE, MIXABLE, REDIS, fromMissingRows } from "./harness/programs.mjs";
import * as scenarios from "./harness/scenarios.mjs";
import { injectEachFault } from "./harness/schedules.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

for (const program of MIXABLE) {
  test(`${program.name} survives each fault at each request`, async (t) => {
    const world = await World.create(t, stores);
    await injectEachFault(world, [program]);
    for (const other of MIXABLE) await injectEachFault(world, [program, other]);
  });

  test(`${program.name} survives each fault when two callers create its rows`, async (t) => {
    await injectEachFault(await World.create(t, stores), [program, program].map(fromMissingRows));
  });
}

for (const [title, scenario, programs] of [
  ["lease holders take turns", scenarios.holdersTakeTurns, [LEASE]],
  ["holders of the Redis lock take turns", scenarios.holdersTakeTurns, [REDIS]],
  ["a lease's token exceeds those of Redis holders", scenarios.leaseFollowsRedisTokens],
  ["a statement that times out stops waiting on the server", scenarios.timeoutFreesConnection],
  ["opposite transfers don't deadlock", scenarios.oppositeTransfersFinish],
  ["a change and its message are stored together or not at all", scenarios.everyChangeIsAnnounced],
]) {
  test(title, async (t) => scenario(await World.create(t, stores), programs));
}
