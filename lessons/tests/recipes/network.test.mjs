// Breaks the connection under each request, with the recipes' real timeouts. The slow cases run concurrently.

import assert from "node:assert/strict";
import { describe, mock, test } from "node:test";
import { setTimeout } from "node:timers/promises";

import { assertSays } from "./harness/advice.mjs";
import { intercept } from "./harness/faults.mjs";
import { Operation, verify } from "./harness/oracle.mjs";
import { ADJUST, LEASE, MESSAGE, PURCHASE, REDIS, SWAP, TRANSFER } from "./harness/programs.mjs";
import { startProxy } from "./harness/proxy.mjs";
import { forEachRequest } from "./harness/schedules.mjs";
import { startStores } from "./harness/services.mjs";
import { World } from "./harness/world.mjs";

const LIMIT_SECONDS = 20;
const IN_TIME = `progress: a call ends within ${LIMIT_SECONDS} seconds`;

const stores = await startStores();
// The clients log each broken connection.
mock.method(console, "warn", () => {});

/** Starts `program` behind proxies, and applies `fault` at one request. Resolves once it has, or the call has ended. */
async function start(t, program, fault, step, edits) {
  const world = await World.create(t, stores, { edits });
  const proxies = {
    db: await startProxy(t, { path: stores.postgres.path }),
    redis: await startProxy(t, { path: stores.redis.path }),
    receiver: await startProxy(t, { host: "127.0.0.1", port: world.receiver.port }),
  };
  const clients = world.connect(t, {
    db: `postgres://test@127.0.0.1:${proxies.db.port}/postgres`,
    redis: `redis://127.0.0.1:${proxies.redis.port}`,
    receiver: proxies.receiver.port,
  });
  // Connect first, so that the fault hits the request and not the handshake.
  await Promise.all([clients.db.query("SELECT"), clients.redis.ping()]);

  const hit = Promise.withResolvers();
  const operation = new Operation(world, program, "a", 5);
  const call = operation.attempt(
    intercept(clients, step, ({ service, send }) => {
      proxies[service][fault]();
      hit.resolve(true);
      return send();
    }),
  );
  const isHit = await Promise.race([hit.promise, call]);
  const isInTime = Promise.race([call.then(() => true), setTimeout(LIMIT_SECONDS * 1000, false, { ref: false })]);
  return {
    isHit,
    async finish() {
      assert.ok(await isInTime, IN_TIME);
      for (const proxy of Object.values(proxies)) proxy.heal();
      // The retries use the clients that saw the fault.
      await operation.redeliver(clients);
      await verify(world, [operation]);
    },
  };
}

const PROGRAMS = [ADJUST, TRANSFER, PURCHASE, SWAP, LEASE, REDIS, MESSAGE];

describe("a service stops responding", { concurrency: true }, () => {
  test("the page states the limit", () =>
    assertSays(
      "articles/in-our-system/run.md",
      "Pass this pool as `db`, so that each statement commits on its own and has a timeout: a plain `pg.Pool` waits forever for a locked row.",
      `If a service stops responding, a call then waits for it for at most ${LIMIT_SECONDS} seconds.`,
    ));

  for (const program of PROGRAMS) {
    test(`${program.name} ends in time and recovers, whichever request gets no response`, async (t) => {
      const calls = [];
      await forEachRequest(async (step) => {
        calls.push(await start(t, program, "stopResponding", step));
        return calls.at(-1).isHit;
      });
      await Promise.all(calls.map((call) => call.finish()));
    });
  }

  for (const [name, file, edit, program, step] of [
    ["query", "pool.mjs", ["query_timeout: 5000,", ""], ADJUST, 1],
    ["connection", "pool.mjs", ["connectionTimeoutMillis: 5000,", ""], LEASE, 2],
    ["command", "redis-lock.mjs", ["commandTimeout: 5000,", ""], REDIS, 1],
    ["send", "adjust.mjs", ["reject(new", "void (new"], MESSAGE, 6],
  ]) {
    test(`${file} without the ${name} timeout fails "${IN_TIME}"`, async (t) => {
      const call = await start(t, program, "stopResponding", step, { [file]: [edit] });
      await assert.rejects(call.finish(), { message: IN_TIME });
    });
  }
});

for (const program of PROGRAMS) {
  test(`${program.name} recovers when the connection is cut before each reply`, (t) =>
    forEachRequest(async (step) => {
      const call = await start(t, program, "cutNextReply", step);
      await call.finish();
      return call.isHit;
    }));
}
