// Runs model files on real PostgreSQL and Redis, in seeded orders, and prints what happens in each step.
//
// It reads a JSON list of cases from its standard input. `replay.rs` describes the output.

import { json } from "node:stream/consumers";

import { Redis } from "ioredis";

import { startPostgres } from "../../../tests/recipes/harness/postgres.mjs";
import { startRedis } from "../../../tests/recipes/harness/services.mjs";
import { Client, connect, declarations } from "./client.mjs";

const DELETE_IF_EQUAL = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`;
// With only index scans, rows are visited in the order of their primary keys, as in our model.
const SETTINGS = { enable_seqscan: "off", enable_bitmapscan: "off", jit: "off", deadlock_timeout: "1ms" };

const cases = await json(process.stdin);
const [server, cache] = await Promise.all([startPostgres(), startRedis()]);
const admin = connect(server.path, "admin");
const redis = new Redis(cache.path, { scripts: { delIfEqual: { numberOfKeys: 1, lua: DELETE_IF_EQUAL } } });

/** The clients that wait for a lock, once each has looked for a deadlock and found none. */
async function blockedClients() {
  const waiters = await admin`
    SELECT application_name AS name, pid, pg_blocking_pids(pid)::text AS blockers
    FROM pg_locks JOIN pg_stat_activity USING (pid)
    WHERE NOT granted AND waitstart < clock_timestamp() - interval '5 ms'`;
  const blockers = new Map(waiters.map((it) => [String(it.pid), it.blockers.match(/\d+/g) ?? []]));
  const hasCycle = (pid, depth) => depth > waiters.length || blockers.get(pid)?.some((it) => hasCycle(it, depth + 1));
  const isStable = (pid) => blockers.get(pid).length > 0 && !hasCycle(pid, 0);
  return waiters.filter((it) => isStable(String(it.pid))).map((it) => it.name);
}

/** Waits until each client stands before a request, has ended, or waits for a lock. */
async function settle(clients) {
  const busy = () => Object.keys(clients).filter((name) => !clients[name].next && !clients[name].hasEnded);
  for (let before = busy(); before.length > 0; before = busy()) {
    const blocked = await blockedClients();
    if (before.every((name) => blocked.includes(name)) && String(busy()) === String(before)) return;
  }
}

async function crash(name, client) {
  const terminate = (states) => admin`
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = ${name} AND state LIKE ${states}`;
  client.stop();
  // A statement that waits for its own client's transaction would otherwise commit as that one ends.
  while ((await terminate("active")).length > 0);
  await client.close();
  while ((await terminate("%")).length > 0);
}

async function stored({ tables, views }) {
  const entry = async (key) => [key, [await redis.get(key), (await redis.pttl(key)) > 0]];
  const valueOf = async (query) => (await admin.unsafe(query).values())[0]?.[0] ?? null;
  return {
    tables: await Promise.all(tables.map((table) => admin`SELECT * FROM ${admin(table)}`.values())),
    views: await Promise.all(views.map(valueOf)),
    keys: Object.fromEntries(await Promise.all((await redis.keys("*")).map(entry))),
  };
}

async function expireKeys() {
  for (const key of await redis.keys("*")) if ((await redis.pttl(key)) > 0) await redis.pexpire(key, 0);
}

async function record(model) {
  const { tables = "", keys, clients: declared } = declarations(model.source);
  await admin.unsafe(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; ${tables}`);
  await redis.flushall();
  for (const [key, value] of Object.entries(keys)) await redis.set(key, value);

  let nIds = 0;
  const crypto = { randomUUID: () => `r${String(nIds++).padStart(6, "0")}` };
  const start = (name) => new Client(name, model.source, { path: server.path, redis, crypto });
  const clients = Object.fromEntries(Object.keys(declared).map((name) => [name, start(name)]));
  const steps = [];
  for (const choice of model.choices) {
    const candidates = Object.keys(clients).filter((name) =>
      choice.action === "crash" ? !clients[name].hasEnded : clients[name].next,
    );
    if (candidates.length === 0) break;
    const client = candidates[choice.client % candidates.length];
    const request = choice.action === "next" ? clients[client].step() : null;
    if (choice.action === "expire") await expireKeys();
    if (choice.action === "crash") {
      await crash(client, clients[client]);
      if (clients[client].retry) clients[client] = start(client);
      else clients[client].hasEnded = true;
    }
    await settle(clients);
    const results = Object.entries(clients).flatMap(([name, own]) => own.results.splice(0).map((it) => [name, it]));
    steps.push({
      action: choice.action,
      client,
      request,
      results: Object.fromEntries(results),
      stored: await stored(model),
    });
  }
  await Promise.all(Object.entries(clients).map(([name, client]) => crash(name, client)));
  return steps;
}

try {
  for (const [name, value] of Object.entries(SETTINGS)) await admin.unsafe(`ALTER ROLE test SET ${name} = '${value}'`);
  const runs = [];
  for (const model of cases) runs.push(await record(model));
  console.log(JSON.stringify(runs));
} finally {
  redis.disconnect();
  await admin.end();
  await Promise.all([server.stop(), cache.crash()]);
}
