// A Redis lock whose stale holders are fenced by PostgreSQL. It needs ioredis.
// Save it beside adjust.mjs, which has the tables and the assumptions.
//
//   const redis = createRedis(process.env.REDIS_URL);
//   const refund = { account: "bob", id: "refund-9", amount: 2000 };
//   const add = (balance, amount) => balance + amount;
//   await adjustWithRedis({ db: pool, redis }, refund, add);
//   redis.disconnect();

import { randomUUID } from "node:crypto";

import { Redis } from "ioredis";

import {
  LeaseError,
  checkFunctions,
  checkNames,
  checked,
  coded,
  fencedWrite,
  isDuplicate,
  keepRenewing,
} from "./adjust.mjs";

/** @import { Compute, Database, Operation } from "./adjust.mjs" */

/** How long the lock outlives a crashed or paused holder. */
const TTL_MS = 30_000;

const RENEW = `
  if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end
  return redis.call("PEXPIRE", KEYS[1], ARGV[2])`;

/** After a pause, a plain DEL would delete the next holder's lock. */
const UNLOCK = `
  if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end
  return redis.call("DEL", KEYS[1])`;

/**
 * A client that gives each command 5 seconds, and replaces a connection that
 * has stopped responding.
 * @param {string} url Such as redis://localhost:6379.
 */
export function createRedis(url) {
  checkNames({ url });
  const redis = new Redis(url, { commandTimeout: 5000, socketTimeout: 5000 });
  redis.on("error", (error) => console.warn(`Redis: ${error.message}`));
  return redis;
}

/**
 * Replaces the balance with the result of `compute`.
 * @param {{db: Database, redis: Redis}} clients
 * @param {Operation} operation
 * @param {Compute} compute
 */
export async function adjustWithRedis({ db, redis }, operation, compute) {
  const { account, id, amount } = checked(operation);
  checkFunctions({ compute });
  return withLock(redis, `lock:${account}`, async () => {
    // Take a fencing token, claim the row and read it, in one statement.
    const { rows } = await db.query(
      `UPDATE accounts SET token = token + 1, claimed = true
       WHERE id = $1 RETURNING token, balance`,
      [account],
    );
    if (!rows[0]) throw coded("not_found", `Account ${account} doesn't exist.`);
    if (await isDuplicate(db, { account, id, amount })) return "duplicate";
    const balance = await compute(Number(rows[0].balance), amount);
    return fencedWrite(db, { account, id, amount }, rows[0].token, balance);
  });
}

/**
 * Runs `work` under a lock that can expire despite its renewals. On its own,
 * this prevents most duplicate work, and protects no data.
 * @template T
 * @param {Redis} redis
 * @param {string} key
 * @param {() => Promise<T>} work
 */
export async function withLock(redis, key, work) {
  const owner = randomUUID();
  const renew = () => redis.call("EVAL", RENEW, 1, key, owner, TTL_MS);
  const stop = keepRenewing(TTL_MS, renew);
  try {
    // One command: a crash between SETNX and EXPIRE would leave no TTL.
    const granted = await redis.call("SET", key, owner, "NX", "PX", TTL_MS);
    if (!granted) throw new LeaseError(`${key} is held. Retry later.`);
    return await work();
  } finally {
    stop();
    // A SET that timed out may have succeeded. If this fails, the lock expires.
    await redis.call("EVAL", UNLOCK, 1, key, owner).catch(() => {});
  }
}
