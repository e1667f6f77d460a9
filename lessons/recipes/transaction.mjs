// Buys products with an account's balance, in one transaction.
// Save it beside adjust.mjs, which has the other tables and the assumptions.
//
//   await pool.query(SHOP_SCHEMA);
//   await addProduct(pool, { id: "mug", price: 900, stock: 10 });
//   await purchase(pool, { account: "bob", id: "cart-1", items: { mug: 2 } });

import { checkNames, checkPositive, coded } from "./adjust.mjs";

/**
 * @import { Pool } from "pg"
 * @import { Database } from "./adjust.mjs"
 */

export const SHOP_SCHEMA = `
  CREATE TABLE products (
    id text PRIMARY KEY,
    price bigint NOT NULL,
    stock bigint NOT NULL);

  -- Each purchase's idempotency key, arguments and result.
  CREATE TABLE purchases (
    id text PRIMARY KEY,
    account text NOT NULL,
    items jsonb NOT NULL,
    result jsonb NOT NULL);`;

/**
 * @typedef {object} Purchase
 * @property {string} account
 * @property {string} id The idempotency key, which no other operation has.
 * @property {Record<string, number>} items Each product's quantity.
 */

/**
 * Every attempt returns the same result. A rejection uses up the key.
 * @typedef {object} Result
 * @property {"bought" | "out_of_stock" | "insufficient_funds"} outcome
 * @property {number} paid In cents.
 */

/**
 * Creates a product, unless it exists.
 * @param {Database} db
 * @param {{id: string, price: number, stock: number}} product
 */
export async function addProduct(db, { id, price, stock }) {
  checkNames({ id });
  checkPositive({ price, stock });
  await db.query(
    "INSERT INTO products VALUES ($1, $2, $3) ON CONFLICT DO NOTHING",
    [id, price, stock],
  );
}

/**
 * Buys all of the items, or none.
 * @param {Pool} pool
 * @param {Purchase} request
 * @returns {Promise<Result>}
 */
export async function purchase(pool, request) {
  const { account, id, items } = checkedPurchase(request);
  const json = JSON.stringify(items);
  return inTransaction(pool, async (tx) => {
    // 1. Lock the account. A duplicate waits here for the first attempt.
    const payer = await tx.query(
      "SELECT balance FROM accounts WHERE id = $1 FOR NO KEY UPDATE",
      [account],
    );
    if (!payer.rows[0])
      throw coded("not_found", `Account ${account} doesn't exist.`);

    // 2. Look for an earlier result, now that no other attempt can commit.
    const earlier = await tx.query(
      `SELECT result FROM purchases
       WHERE id = $1 AND account = $2 AND items = $3::jsonb`,
      [id, account, json],
    );
    if (earlier.rows[0]) return earlier.rows[0].result;

    // 3. Lock the products in a fixed order, so that two carts can't deadlock.
    const products = await tx.query(
      `SELECT id, price, stock FROM products WHERE id = ANY ($1)
       ORDER BY id FOR NO KEY UPDATE`,
      [Object.keys(items)],
    );
    const result = decide(Number(payer.rows[0].balance), products.rows, items);

    // 4. Store the key and the result, even if that is a rejection.
    const key = await tx.query(
      `WITH new AS (
         INSERT INTO operations (id, account, amount) VALUES ($1, $2, $3)
         ON CONFLICT (id) DO NOTHING RETURNING id, account
       )
       INSERT INTO purchases SELECT id, account, $4::jsonb, $5::jsonb FROM new`,
      [id, account, -result.paid, json, JSON.stringify(result)],
    );
    if (key.rowCount === 0)
      throw coded(
        "key_reused",
        `Key ${id} was already used for a different operation.`,
      );
    if (result.outcome !== "bought") return result;

    // 5. Write. Ending the claim fences a lease holder that has read the balance.
    await tx.query(
      "UPDATE accounts SET balance = balance - $2, claimed = false WHERE id = $1",
      [account, result.paid],
    );
    await tx.query(
      `UPDATE products SET stock = stock - item.value::bigint
       FROM jsonb_each_text($1::jsonb) AS item WHERE id = item.key`,
      [json],
    );
    return result;
  });
}

/**
 * @param {number} balance
 * @param {{id: string, price: string, stock: string}[]} products
 * @param {Purchase["items"]} items
 * @returns {Result}
 */
function decide(balance, products, items) {
  const missing = Object.keys(items).find(
    (id) => !products.some((row) => row.id === id),
  );
  if (missing) throw coded("not_found", `Product ${missing} doesn't exist.`);
  let paid = 0;
  for (const { id, price, stock } of products) {
    if (items[id] > Number(stock)) return { outcome: "out_of_stock", paid: 0 };
    paid += items[id] * Number(price);
  }
  if (paid > balance) return { outcome: "insufficient_funds", paid: 0 };
  return { outcome: "bought", paid };
}

/**
 * Runs `work` on one connection, and commits unless it throws.
 * @template T
 * @param {Pool} pool
 * @param {(tx: Database) => Promise<T>} work
 */
export async function inTransaction(pool, work) {
  const client = await pool.connect();
  let isCommitted = false;
  // A lost connection fails the next statement, instead of the whole process.
  client.on("error", ignore);
  try {
    // One message, so that the caller can't pause before it has the timeout.
    // The TCP settings end a connection that is cut in the middle of a statement.
    await client.query(
      `BEGIN ISOLATION LEVEL READ COMMITTED;
       SET LOCAL idle_in_transaction_session_timeout = '3s';
       SET LOCAL tcp_keepalives_idle = '3s';
       SET LOCAL tcp_keepalives_interval = '1s';
       SET LOCAL tcp_user_timeout = '6s'`,
    );
    const result = await work(client);
    // If `work` has caught a statement's error, COMMIT responds with ROLLBACK.
    isCommitted = (await client.query("COMMIT")).command === "COMMIT";
    if (!isCommitted)
      throw new Error("A statement failed. Nothing was stored.");
    return result;
  } finally {
    // After an error, close the connection, which rolls back what is still open.
    client.release(!isCommitted);
    client.off("error", ignore);
  }
}

function ignore() {}

/**
 * Returns a copy, so that the caller can't change the items between statements.
 * @param {Purchase} request
 */
function checkedPurchase({ account, id, items }) {
  checkNames({ account, id });
  const isRecord = typeof items === "object" && !Array.isArray(items);
  const entries = isRecord ? Object.entries(items ?? {}) : [];
  if (entries.length === 0)
    throw coded("invalid", "items must be an object such as { mug: 2 }.");
  for (const [product, quantity] of entries) {
    checkNames({ product });
    checkPositive({ quantity });
  }
  return { account, id, items: Object.fromEntries(entries) };
}
