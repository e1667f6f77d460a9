// Replaces a balance with a value that the client computes, without a lock.
// Save it beside adjust.mjs, which has the tables and the assumptions.
//
//   const refund = { account: "bob", id: "refund-8", amount: 2000 };
//   await compareAndSwap(pool, refund, (balance, amount) => balance + amount);

import {
  checkComputed,
  checkFunctions,
  checked,
  isDuplicate,
  readBalance,
} from "./adjust.mjs";

/** @import { Compute, Database, Operation } from "./adjust.mjs" */

/** Another caller wrote first. Retry with backoff and jitter. */
export class ConflictError extends Error {
  name = "ConflictError";
}

/**
 * @param {Database} db
 * @param {Operation} operation
 * @param {Compute} compute
 * @returns {Promise<"applied" | "duplicate">}
 */
export async function compareAndSwap(db, operation, compute) {
  const { account, id, amount } = checked(operation);
  checkFunctions({ compute });

  const old = await readBalance(db, account);
  // `old` may already include another attempt at this operation.
  if (await isDuplicate(db, { account, id, amount })) return "duplicate";
  const balance = await compute(old, amount);
  checkComputed(balance);

  const write = await db.query(
    `WITH target AS (
       SELECT id FROM accounts WHERE id = $1 AND balance = $4 FOR NO KEY UPDATE
     ), new AS (
       INSERT INTO operations (account, id, amount)
       SELECT id, $2, $3 FROM target
       ON CONFLICT (id) DO NOTHING RETURNING account
     )
     UPDATE accounts SET balance = $5, claimed = false
     FROM new WHERE id = new.account`,
    [account, id, amount, old, balance],
  );
  if (write.rowCount === 1) return "applied";
  throw new ConflictError(`Account ${account} changed. Retry with key ${id}.`);
}
