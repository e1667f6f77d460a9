// Sells account credit for a card payment, through a transactional outbox.
// Save it beside adjust.mjs, which has the other tables and the assumptions.
// For a new outbox, start from messages.mjs, which is much simpler.
//
//   await pool.query(OUTBOX_SCHEMA);
//   await createOrder(pool, { id: "order-1", account: "bob", amount: 500 });
//   await checkout(pool, { order: "order-1", id: "payment-1", card: "card-1" });
//   const charge = async () => "paid"; // Call your payment provider here.
//   await sendNext(pool, charge);
//
// A payment is sent every 30 seconds until it has an outcome, in no fixed order.
// `sendNext` throws an error with the code "unsettled" if the provider refuses
// the request, or after 12 hours, when it stops sending. Pass `error.payment` to
// `settle` each time. If the card wasn't charged, the order can't be paid in
// another way until 24 hours after the first attempt.
//
// No card is charged twice, and every charge is credited, provided that:
//
// - The provider remembers a key for 24 hours, and every attempt ends within 24
//   hours of the first.
// - `isCharged` finds every charge, even after the provider has forgotten its
//   key. So `charge` also stores the key as the charge's reference.

import {
  checkFunctions,
  checkNames,
  checkPositive,
  coded,
  withTimeout,
} from "./adjust.mjs";

/** @import { Database } from "./adjust.mjs" */

export const OUTBOX_SCHEMA = `
  CREATE TABLE orders (
    id text PRIMARY KEY,
    account text NOT NULL,
    amount bigint NOT NULL,
    -- 'unpaid', 'paying' or 'paid'.
    state text NOT NULL DEFAULT 'unpaid',
    -- The latest payment that was started.
    payment text UNIQUE);

  -- One row per payment. Its ID is the idempotency key, at the provider too.
  CREATE TABLE outbox (
    id text PRIMARY KEY,
    order_id text NOT NULL,
    card text NOT NULL,
    status text NOT NULL,
    first_sent_at timestamptz,
    due_at timestamptz NOT NULL DEFAULT now());
  CREATE INDEX ON outbox (due_at) WHERE status = 'pending';`;

/**
 * @typedef {object} Payment
 * @property {string} order
 * @property {string} id The idempotency key, which no other operation has.
 *   Paying again after a decline is a new payment, with a new key.
 * @property {string} card The provider's ID for the card, not its number.
 */

/**
 * Every status but "pending" is final. "rejected" means that the order was paid
 * or had a pending payment, so this one is never sent.
 * @typedef {"pending" | "paid" | "declined" | "rejected"} Status
 */

/**
 * Asks for the charge, with `key` as its idempotency key. Returns "paid"
 * or "declined" only for a result that the provider has stored under that key,
 * and "refused" if it rejects the request as invalid. Throws in any other case.
 * @callback Charge
 * @param {{key: string, card: string, amount: number}} request
 * @param {AbortSignal} signal
 * @returns {Promise<"paid" | "declined" | "refused">}
 */

/**
 * Creates an unpaid order for `amount` cents of credit, unless it exists.
 * @param {Database} db
 * @param {{id: string, account: string, amount: number}} order
 */
export async function createOrder(db, { id, account, amount }) {
  checkNames({ id, account });
  checkPositive({ amount });
  // The update changes nothing, but makes the statement return an existing row.
  const { rows } = await db.query(
    `INSERT INTO orders (id, account, amount)
     SELECT $1, id, $3 FROM accounts WHERE id = $2
     ON CONFLICT (id) DO UPDATE SET state = orders.state
     RETURNING account = $2 AND amount = $3 AS matches`,
    [id, account, amount],
  );
  if (rows.length === 0)
    throw coded("not_found", `Account ${account} doesn't exist.`);
  if (rows[0].matches) return;
  throw coded(
    "key_reused",
    `Key ${id} was already used for a different order.`,
  );
}

/**
 * Starts a payment, and returns its status. Call it again to poll that status.
 * @param {Database} db
 * @param {Payment} payment
 */
export async function checkout(db, { order, id, card }) {
  checkNames({ order, id, card });
  // Changing the unique column `payment` takes FOR UPDATE. Upgrading to that
  // from a weaker lock could deadlock.
  const found = await db.query(
    `WITH target AS (
       SELECT id, state FROM orders WHERE id = $1 FOR UPDATE
     ), new AS (
       INSERT INTO outbox (order_id, id, card, status)
       SELECT id, $2, $3,
         CASE WHEN state = 'unpaid' THEN 'pending' ELSE 'rejected' END
       FROM target WHERE NOT EXISTS (SELECT FROM operations WHERE id = $2)
       ON CONFLICT (id) DO NOTHING RETURNING order_id, status
     ), started AS (
       UPDATE orders SET state = 'paying', payment = $2
       FROM new WHERE id = new.order_id AND new.status = 'pending'
     )
     SELECT id FROM target`,
    [order, id, card],
  );
  if (!found.rows[0]) throw coded("not_found", `Order ${order} doesn't exist.`);
  const stored = await findPayment(db, id);
  if (stored?.order_id === order && stored.card === card) return stored.status;
  throw coded(
    "key_reused",
    `Key ${id} was already used for a different operation.`,
  );
}

/**
 * @param {Database} db
 * @param {string} id
 * @returns {Promise<{order_id: string, card: string, status: Status} | undefined>}
 */
async function findPayment(db, id) {
  const sql = "SELECT order_id, card, status FROM outbox WHERE id = $1";
  return (await db.query(sql, [id])).rows[0];
}

/**
 * Sends one payment and finishes its order. Returns false if none is due.
 * Keep calling it, also after an error, from any number of processes.
 * @param {Database} db
 * @param {Charge} charge
 */
export async function sendNext(db, charge) {
  checkFunctions({ charge });
  const request = await takeDuePayment(db);
  if (!request) return false;
  const outcome = await withTimeout(`Payment ${request.key}`, (signal) =>
    charge(request, signal),
  );
  // A provider can refuse a request before it looks up the key, and even a first
  // call to `charge` may have been resent by the provider's SDK.
  if (outcome === "refused") {
    throw unsettled(request.key, "was refused, but may have been charged");
  }
  await recordOutcome(db, request.key, outcome);
  return true;
}

/**
 * @param {string} payment
 * @param {string} reason
 */
function unsettled(payment, reason) {
  const error = new Error(`Payment ${payment} ${reason}. Pass it to settle.`);
  return Object.assign(error, { code: "unsettled", payment });
}

/**
 * Finishes a pending payment from the provider's records, if they are
 * conclusive. Returns the payment's status.
 * @param {Database} db
 * @param {string} id
 * @param {(key: string, signal: AbortSignal) => Promise<boolean>} isCharged
 *   Whether the provider has a successful charge for this key. Throws if it
 *   can't tell.
 * @returns {Promise<Status>}
 */
export async function settle(db, id, isCharged) {
  checkNames({ id });
  checkFunctions({ isCharged });
  // Read this first: a missing charge is final only once every attempt has ended.
  const { rows } = await db.query(
    `SELECT status, first_sent_at < now() - interval '24 hours' AS has_ended
     FROM outbox WHERE id = $1`,
    [id],
  );
  if (!rows[0]) throw coded("not_found", `Payment ${id} doesn't exist.`);
  if (rows[0].status !== "pending") return rows[0].status;
  const charged = await withTimeout(`The lookup of payment ${id}`, (signal) =>
    isCharged(id, signal),
  );
  if (typeof charged !== "boolean")
    throw coded("invalid", `isCharged must return a boolean: ${charged}.`);
  if (!charged && !rows[0].has_ended) return "pending";
  const outcome = charged ? "paid" : "declined";
  await recordOutcome(db, id, outcome);
  return outcome;
}

/**
 * Stores the provider's final outcome, finishes the order and credits the
 * account. Only the first call for a payment changes anything.
 * @param {Database} db
 * @param {string} id
 * @param {"paid" | "declined"} outcome
 */
export async function recordOutcome(db, id, outcome) {
  checkNames({ id });
  if (outcome !== "paid" && outcome !== "declined") {
    throw coded("invalid", `outcome must be "paid" or "declined": ${outcome}.`);
  }
  // The credit uses the payment's key, so `adjust` can't repeat it. If a different
  // operation has taken that key since the checkout, the credit is still due.
  await db.query(
    `WITH finished AS (
       UPDATE orders SET state = $3 WHERE payment = $1 AND state = 'paying'
       RETURNING account, amount
     ), payee AS (
       SELECT account, amount FROM finished JOIN accounts ON id = account
       WHERE $2 = 'paid' FOR NO KEY UPDATE OF accounts
     ), due AS (
       INSERT INTO operations AS stored (id, account, amount)
       SELECT $1, account, amount FROM payee
       ON CONFLICT (id) DO UPDATE SET amount = stored.amount
       WHERE stored.account <> excluded.account
         OR stored.amount <> excluded.amount RETURNING true
     ), credited AS (
       UPDATE accounts SET balance = balance + amount, claimed = false
       FROM payee, due WHERE id = account
     )
     UPDATE outbox SET status = $2 FROM finished WHERE id = $1`,
    [id, outcome, outcome === "paid" ? "paid" : "unpaid"],
  );
  const status = (await findPayment(db, id))?.status ?? "unknown";
  if (status === outcome) return;
  const code = status === "unknown" ? "not_found" : "key_reused";
  throw coded(code, `Payment ${id} is ${status}.`);
}

/**
 * Takes the payment that has waited longest. Its retry is scheduled before it
 * is sent, so a payment that keeps failing can't block the others.
 * @param {Database} db
 */
async function takeDuePayment(db) {
  const { rows } = await db.query(
    `UPDATE outbox SET due_at = clock_timestamp() + interval '30 seconds',
       first_sent_at = coalesce(first_sent_at, clock_timestamp())
     FROM orders WHERE orders.id = order_id AND outbox.id = (
       SELECT id FROM outbox WHERE status = 'pending' AND due_at <= now()
       ORDER BY due_at LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED)
     RETURNING outbox.id, card, amount,
       first_sent_at < clock_timestamp() - interval '12 hours' AS too_old`,
    [],
  );
  if (rows.length === 0) return undefined;
  const { id: key, card, amount } = rows[0];
  if (rows[0].too_old) {
    throw unsettled(key, "has no outcome after 12 hours, so it is not resent");
  }
  return { key, card, amount: Number(amount) };
}
