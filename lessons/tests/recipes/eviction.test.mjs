// Runs the Redis recipe on a Redis that is also a cache, under each kind of eviction policy.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { REDIS } from "./harness/programs.mjs";
import { pauseInCompute } from "./harness/scenarios.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

const RECIPE = "articles/in-our-system/redis-lock.md";

/** Starts a holder, and then caches pages until Redis has evicted its lock or rejects a write. */
async function fillCacheDuringWork(t, policy) {
  const world = await World.create(t, stores);
  const { redis } = world.clients;
  await redis.flushall();
  await redis.config("SET", "maxmemory", "4mb");
  await redis.config("SET", "maxmemory-policy", policy);
  const finish = await pauseInCompute(world, REDIS, { account: world.shop, id: "a", amount: -5 });
  const page = "x".repeat(50_000);
  for (let key = 0; await redis.exists(`lock:${world.shop}`); key += 1) {
    const reply = await redis.set(`page:${key}`, page, "EX", 3600).catch(String);
    if (reply.includes("OOM")) break;
  }
  const compete = () => REDIS.run(world, world.clients, { id: "b", amount: 20 }).catch(String);
  return { world, finish, compete };
}

for (const policy of ["allkeys-lru", "volatile-lru"]) {
  test(`${policy} evicts a healthy holder's lock, which wastes its work but loses no update`, async (t) => {
    assertSays(
      RECIPE,
      "Under a cache's policy, such as `allkeys-lru` or `volatile-lru`, a full Redis can delete a lock that is still held.",
      "The fence then protects the data, but the holder's work is wasted.",
    );
    const { world, finish, compete } = await fillCacheDuringWork(t, policy);
    assert.deepEqual([await compete(), await finish()], ["applied", "LeaseError"]);
    assert.equal((await world.observe()).money.shop, 20);
  });
}

test("noeviction keeps the lock when Redis is full", async (t) => {
  assertSays(RECIPE, "So keep locks in a Redis with `maxmemory-policy noeviction`, apart from your cache.");
  assertSays("articles/in-our-system.md", "In Redis, turn off eviction. |");
  const { world, finish, compete } = await fillCacheDuringWork(t, "noeviction");
  assert.match(await compete(), /is held|OOM/);
  assert.deepEqual([await world.clients.redis.exists(`lock:${world.shop}`), await finish()], [1, "applied"]);
});
