// Sells account credit for a card payment, through a transactional outbox.
// Save it beside adjust.mjs, which has the other tables and the assumptions.
//
//   await pool.query(OUTBOX_SCHEMA);
//   await createOrder(pool, { id: "order-1", account: "bob", amount: 500 });
//   await checkout(pool, { order: "order-1", id: "payment-1", card: "card-1" });
//   const charge = async () => "paid"; // Call your payment provider here.
//   await sendNext(pool, charge);

import { checkFunctions, checkNames, checkPositive } from "./adjust.mjs";

/** @import { Database } from "./adjust.mjs" */

const CHARGE_TIMEOUT_MS = 10_000;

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
 * Returns "paid", or "declined" if the provider will never charge this `key`,
 * as for an unknown card. Throws in any other case.
 * @callback Charge
 * @param {{key: string, card: string, amount: number}} request
 * @param {AbortSignal} signal
 * @returns {Promise<"paid" | "declined">}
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
  if (rows.length === 0) throw new Error(`Account ${account} doesn't exist.`);
  if (rows[0].matches) return;
  throw new Error(`Key ${id} was already used for a different order.`);
}

/**
 * Starts a payment, and returns its status. Call it again to poll that status.
 * @param {Database} db
 * @param {Payment} payment
 */
export async function checkout(db, { order, id, card }) {
  checkNames({ order, id, card });
  await db.query(
    `WITH target AS (
       SELECT id, state FROM orders WHERE id = $1 FOR UPDATE
     ), new AS (
       INSERT INTO outbox (order_id, id, card, status)
       SELECT id, $2, $3,
         CASE WHEN state = 'unpaid' THEN 'pending' ELSE 'rejected' END
       FROM target ON CONFLICT (id) DO NOTHING RETURNING order_id, status
     )
     UPDATE orders SET state = 'paying', payment = $2
     FROM new WHERE id = new.order_id AND new.status = 'pending'`,
    [order, id, card],
  );
  const stored = await findPayment(db, id);
  if (!stored) throw new Error(`Order ${order} doesn't exist.`);
  if (stored.order_id === order && stored.card === card) return stored.status;
  throw new Error(`Key ${id} was already used for a different payment.`);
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
  const outcome = await chargeWithTimeout(charge, request);
  await recordOutcome(db, request.key, outcome);
  return true;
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
    throw new TypeError(`outcome must be "paid" or "declined": ${outcome}.`);
  }
  // The credit uses the payment's key, so `adjust` can't repeat it.
  await db.query(
    `WITH finished AS (
       UPDATE orders SET state = $3 WHERE payment = $1 AND state = 'paying'
       RETURNING account, amount
     ), credited AS (
       UPDATE accounts SET balance = balance + amount, claimed = false
       FROM finished WHERE id = account AND $2 = 'paid' AND (account, amount)
         NOT IN (SELECT account, amount FROM operations WHERE id = $1)
       RETURNING account, amount
     ), stored AS (
       INSERT INTO operations (id, account, amount)
       SELECT $1, account, amount FROM credited
     )
     UPDATE outbox SET status = $2 FROM finished WHERE id = $1`,
    [id, outcome, outcome === "paid" ? "paid" : "unpaid"],
  );
  const status = (await findPayment(db, id))?.status ?? "unknown";
  if (status !== outcome) throw new Error(`Payment ${id} is ${status}.`);
}

/**
 * Takes the payment that has waited longest. Its retry is scheduled before it
 * is sent, so a payment that keeps failing can't block the others.
 * @param {Database} db
 */
async function takeDuePayment(db) {
  const { rows } = await db.query(
    `UPDATE outbox SET due_at = now() + interval '30 seconds',
       first_sent_at = coalesce(first_sent_at, now())
     FROM orders WHERE orders.id = order_id AND outbox.id = (
       SELECT id FROM outbox WHERE status = 'pending' AND due_at <= now()
       ORDER BY due_at LIMIT 1 FOR UPDATE SKIP LOCKED)
     RETURNING outbox.id, card, amount,
       first_sent_at < now() - interval '12 hours' AS too_old`,
    [],
  );
  if (rows.length === 0) return undefined;
  const { id: key, card, amount } = rows[0];
  if (rows[0].too_old) {
    throw new Error(
      `Payment ${key} has no outcome after 12 hours, and resending it could charge the card twice. Pass the provider's final outcome to recordOutcome.`,
    );
  }
  return { key, card, amount: Number(amount) };
}

/**
 * Stops waiting at the timeout, even if `charge` ignores its signal.
 * @param {Charge} charge
 * @param {Parameters<Charge>[0]} request
 */
async function chargeWithTimeout(charge, request) {
  const controller = new AbortController();
  let timer;
  /** @type {Promise<never>} */
  const timeout = new Promise((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`Payment ${request.key} timed out. It will be resent.`));
      controller.abort();
    }, CHARGE_TIMEOUT_MS);
  });
  try {
    return await Promise.race([timeout, charge(request, controller.signal)]);
  } finally {
    clearTimeout(timer);
  }
}
