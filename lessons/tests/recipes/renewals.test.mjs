// Runs both lock recipes with work that outlasts the TTL. The timer and the stored deadlines move together.

import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { LEASE, REDIS } from "./harness/programs.mjs";
import { pauseInCompute } from "./harness/scenarios.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const stores = await startStores();

/** Starts slow work, whose every renewal goes through `network(send)`. */
async function startWork(t, program, network = (send) => send()) {
  const world = await World.create(t, stores);
  t.mock.timers.enable({ apis: ["setInterval"] });
  let [isTimer, latest] = [false, undefined];
  const route = (client, method) => ({
    [method](...args) {
      const send = () => (latest = client[method](...args));
      return isTimer ? network(send) : send();
    },
  });
  const clients = { db: route(world.db, "query"), redis: route(world.clients.redis, "call") };
  return {
    world,
    finish: await pauseInCompute({ ...world, clients }, program, { account: world.shop, id: "slow", amount: 5 }),
    compete: () => program.run(world, world.clients, { id: "quick", amount: 20 }).catch((error) => error.name),
    async pass(seconds) {
      for (let passed = 0; passed < seconds; passed += 10) {
        await world.passTime(10);
        isTimer = true;
        t.mock.timers.tick(10_000);
        isTimer = false;
        await latest;
        await setImmediate();
      }
    },
  };
}

for (const program of [LEASE, REDIS]) {
  test(`${program.name} finishes ten minutes of work beside another caller, and then stops renewing`, async (t) => {
    assertSays(
      "articles/in-our-system/fenced-lease.md",
      "`compute` finishes within 10 minutes, when the renewals stop.",
    );
    const network = t.mock.fn((send) => send());
    const { pass, compete, finish } = await startWork(t, program, network);
    for (const seconds of [40, 550]) {
      await pass(seconds);
      assert.equal(await compete(), "LeaseError");
    }
    assert.deepEqual([await finish(), await compete()], ["applied", "applied"]);
    await pass(10);
    assert.equal(network.mock.callCount(), 59);
  });

  test(`${program.name} keeps its lock after one failed renewal`, async (t) => {
    let count = 0;
    const { pass, compete, finish } = await startWork(t, program, (send) =>
      ++count === 1 ? Promise.reject(new Error("lost")) : send(),
    );
    await pass(60);
    assert.deepEqual([await compete(), await finish()], ["LeaseError", "applied"]);
  });

  for (const [title, seconds, network] of [
    ["its work hangs", 640],
    ["its renewals fail", 40, () => Promise.reject(new Error("lost"))],
    ["a renewal hangs", 40, () => new Promise(() => {})],
  ]) {
    test(`${program.name} loses its lock and no update if ${title}`, async (t) => {
      assertSays(
        "articles/in-our-system/fenced-lease.md",
        "If renewals fail or hang, the lease expires, which can waste the work but loses no data.",
      );
      const { world, pass, compete, finish } = await startWork(t, program, network);
      await pass(seconds);
      assert.deepEqual([await compete(), await finish()], ["applied", "LeaseError"]);
      assert.equal((await world.observe()).money.shop, 20);
    });
  }

  test(`a late renewal of ${program.name} neither undoes its release nor extends the next holder's lock`, async (t) => {
    const delayed = [];
    const { world, pass, compete, finish } = await startWork(
      t,
      program,
      (send) =>
        new Promise(() => {
          delayed.push(send);
        }),
    );
    await pass(20);
    assert.deepEqual([await finish(), delayed.length], ["applied", 1]);
    await delayed[0]();
    const resume = await pauseInCompute(world, program, { account: world.shop, id: "next", amount: 1 });
    await world.passTime(20);
    await delayed[0]();
    await world.passTime(20);
    assert.deepEqual([await compete(), await resume()], ["applied", "LeaseError"]);
  });
}
