// Runs two callers, A and B, with faults at every request. Without a second program, B is a redelivery of A's
// operation. Every lock expires while A is stalled.

import assert from "node:assert/strict";

import { FAULTS, PAUSE, SLOW_COMMIT, startWithFault } from "./faults.mjs";
import { Operation, verify } from "./oracle.mjs";

/** Calls `run` with 1, 2 and so on, until it reports that the caller made fewer requests. */
export async function forEachRequest(run) {
  let step = 1;
  while (await run(step)) step += 1;
  assert.ok(step > 1, "the caller made no request");
}

/** Runs and verifies one schedule on new rows. A failure names the schedule. */
async function runSchedule(world, [first, second], description, schedule) {
  await world.reset(first);
  const a = new Operation(world, first, "a", 5);
  const b = second ? new Operation(world, second, "b", 20) : a;
  try {
    const result = await schedule(a, b);
    await verify(world, [...new Set([a, b])]);
    return result;
  } catch (cause) {
    const callers = `A runs ${first.name}, and B runs ${second?.name ?? "the same operation"}`;
    throw new Error(`${cause.message}\n${callers}. ${description}.`, { cause });
  }
}

/** A suffers each fault at each request. Before the fault ends, A retries if it got an error, and B runs. */
export async function injectEachFault(world, programs) {
  for (const fault of Object.keys(FAULTS)) {
    await forEachRequest((step) =>
      runSchedule(world, programs, `A ${fault} request ${step}`, async (a, b) => {
        const call = await startWithFault(world, a.attempt, fault, step);
        await world.passTime();
        if (a.errors.length > 0) await a.attempt();
        await b.attempt();
        await call.deliver();
        await call.resume();
        return call.isHit;
      }),
    );
  }
}

/** A pauses at each request, and resumes while B is before or inside each of its own. */
export async function interleave(world, programs) {
  for (const fault of [PAUSE, SLOW_COMMIT]) {
    await forEachRequest(async (stepA) => {
      let callA;
      await forEachRequest((stepB) => {
        const description = `A ${PAUSE} request ${stepA}, and B ${fault} request ${stepB}`;
        return runSchedule(world, programs, description, async (a, b) => {
          callA = await startWithFault(world, a.attempt, PAUSE, stepA);
          await world.passTime();
          const callB = await startWithFault(world, b.attempt, fault, stepB);
          const endOfA = callA.resume();
          await untilDoneOrBlocked(world, endOfA);
          await Promise.all([callB.resume(endOfA), endOfA]);
          return callB.isHit;
        });
      });
      return callA.isHit;
    });
  }
}

export const countBlocked = async ({ db }) => (await db.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount;

/** Waits until `call` has ended, or `count` statements are waiting for a row lock. */
export async function untilDoneOrBlocked(world, call, count = 1) {
  const isBlocked = async () => (await countBlocked(world)) >= count;
  const isDone = call.then(() => true);
  while (!(await Promise.race([isDone, isBlocked()])));
}
