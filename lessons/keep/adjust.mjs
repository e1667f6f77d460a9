// Changes a balance in PostgreSQL exactly once, even if callers pause, crash or retry.
//
//   await adjust(pool, { account: "shop", id: "refund-7", amount: 2000 });
//
// Prefer `adjust`, which needs no lock. Use `adjustWithLease` only if slow code in the client must compute the
// new balance. Both return "applied" or "duplicate". A connection error can follow the commit, so it doesn't
// mean failure: retry with the same `id` and arguments.
//
// No update is lost, and no operation is applied twice, provided that:
//
// - Each statement commits on its own, on the primary. Pass a pool, and not a client inside a transaction.
//   The isolation level is Read Committed, the default. At a stricter level, concurrent calls can also fail
//   with a serialization error, which is safe to retry.
// - A commit is never lost. A restore or an asynchronous failover can erase a key or a token. So can a
//   synchronous failover, if a commit's wait for the standby was canceled.
// - A key is kept for as long as its operation can be retried or redelivered. Nothing here deletes one.
// - Only these two functions change a balance. You can mix them on one account.

export const SCHEMA = `
  CREATE TABLE accounts (
    id text PRIMARY KEY,
    -- In cents. The limit keeps a balance exact as a JavaScript number.
    balance bigint NOT NULL CHECK (abs(balance) <= ${Number.MAX_SAFE_INTEGER}),
    -- The highest fencing token that has claimed this account, and whether that claim still stands.
    token bigint NOT NULL DEFAULT 0,
    claimed boolean NOT NULL DEFAULT false);

  -- Each applied operation's idempotency key and arguments.
  CREATE TABLE operations (
    id text PRIMARY KEY,
    account text NOT NULL,
    amount bigint NOT NULL,
    applied_at timestamptz NOT NULL DEFAULT now());

  -- Never delete a row: its tokens would restart at 1, below the account's.
  CREATE TABLE leases (
    account text PRIMARY KEY,
    token bigint NOT NULL,
    until timestamptz NOT NULL);`;

/**
 * @typedef {{ query(text: string, values: unknown[]): Promise<import("pg").QueryResult> }} Database
 * @typedef {object} Operation
 * @property {string} account
 * @property {string} id The idempotency key, unique across accounts. Derive it from the refund or the order,
 *   so that a restarted job sends the same key.
 * @property {number} amount In cents. A negative amount is a debit, and can overdraw the account. To prevent that,
 *   add `CHECK (balance >= 0)` to `accounts`. A debit that it rejects stores no key, so a retry can still be applied.
 */

/**
 * Adds `amount` to the balance. PostgreSQL reads and writes in one statement, so the client never holds an old
 * balance, and it can pause anywhere.
 * @param {Database} db
 * @param {Operation} operation
 * @returns {Promise<"applied" | "duplicate">}
 */
export async function adjust(db, operation) {
  const { account, id, amount } = checked(operation);
  // One statement is one transaction, so the key and the change commit together.
  // Ending the claim fences a lease holder that has read the old balance, and would overwrite this change.
  const write = await db.query(
    `WITH target AS (
       SELECT id FROM accounts WHERE id = $1 FOR UPDATE
     ), new AS (
       INSERT INTO operations (account, id, amount) SELECT id, $2, $3 FROM target
       ON CONFLICT (id) DO NOTHING RETURNING account
     )
     UPDATE accounts SET balance = balance + $3, claimed = false FROM new WHERE id = new.account`,
    [account, id, amount],
  );
  if (write.rowCount === 1) return "applied";
  if (await isDuplicate(db, { account, id, amount })) return "duplicate";
  throw new Error(`Account ${account} doesn't exist.`);
}

/** Another caller got in the way, and this call changed no balance. Retry with the same key after a random delay. */
export class LeaseError extends Error {
  name = "LeaseError";
}

/**
 * Replaces the balance with the result of `compute`. Each retry can run `compute` again, so it must have no side
 * effects. Any `adjust` during `compute` forces a retry, so on a busy account this function may never finish.
 * An error from `compute` stores no key, so another attempt with this key can still be applied.
 * @param {Database} db
 * @param {Operation} operation
 * @param {(balance: number, amount: number) => number | Promise<number>} compute
 * @param {number} ttlMs The lease isn't renewed, so allow for `compute`. A short TTL wastes work, but loses no data.
 * @returns {Promise<"applied" | "duplicate">}
 */
export async function adjustWithLease(db, operation, compute, ttlMs = 30_000) {
  const { account, id, amount } = checked(operation);
  if (typeof compute !== "function") throw new TypeError(`compute must be a function, not ${compute}.`);
  if (!Number.isSafeInteger(ttlMs) || ttlMs <= 0) throw new TypeError(`ttlMs must be an integer above 0: ${ttlMs}.`);

  const token = await acquire(db, account, ttlMs);
  try {
    // Claim before reading. Otherwise the previous holder could still write after our read, and we'd erase that.
    await claim(db, account, token);
    const read = await db.query("SELECT balance FROM accounts WHERE id = $1", [account]);
    // That balance may include another attempt at this operation. If so, `compute` must not get to reject it,
    // say for lack of funds. This check follows the read, so that it covers every attempt that the read saw.
    if (await isDuplicate(db, { account, id, amount })) return "duplicate";

    const balance = await compute(Number(read.rows[0].balance), amount);
    if (!Number.isSafeInteger(balance)) throw new TypeError(`compute must return an integer, not ${balance}.`);

    // The lease may have expired by now, so the write itself checks the token.
    // FOR UPDATE makes a new holder's claim wait, so that it can't come between the check and the commit.
    const write = await db.query(
      `WITH target AS (
         SELECT id FROM accounts WHERE id = $1 AND token = $4 AND claimed FOR UPDATE
       ), new AS (
         INSERT INTO operations (account, id, amount) SELECT id, $2, $3 FROM target
         ON CONFLICT (id) DO NOTHING RETURNING account
       )
       UPDATE accounts SET balance = $5 FROM new WHERE id = new.account`,
      [account, id, amount, token, balance],
    );
    if (write.rowCount === 1) return "applied";
    if (await isDuplicate(db, { account, id, amount })) return "duplicate";
    throw new LeaseError(`Another caller claimed or changed account ${account}. Retry with key ${id}.`);
  } finally {
    // The token stops us from releasing the next holder's lease. If the release fails, the lease expires.
    await db
      .query("UPDATE leases SET until = '-infinity' WHERE account = $1 AND token = $2", [account, token])
      .catch(() => {});
  }
}

/**
 * Acquires the account's lease, and returns a fencing token that is higher than every earlier one.
 * @param {Database} db
 * @param {string} account
 * @param {number} ttlMs
 * @returns {Promise<string>}
 */
async function acquire(db, account, ttlMs) {
  const { rows } = await db.query(
    `WITH granted AS (
       INSERT INTO leases SELECT id, 1, now() + $2 * interval '1 millisecond' FROM accounts WHERE id = $1
       ON CONFLICT (account) DO UPDATE SET token = leases.token + 1, until = excluded.until
       WHERE leases.until < now() RETURNING token
     )
     SELECT (SELECT token FROM granted) AS token FROM accounts WHERE id = $1`,
    [account, ttlMs],
  );
  if (rows.length === 0) throw new Error(`Account ${account} doesn't exist.`);
  if (rows[0].token === null) throw new LeaseError(`The lease on account ${account} is held. Retry later.`);
  return rows[0].token;
}

/**
 * Raises the account's token, so that it rejects every earlier holder's write.
 * @param {Database} db
 * @param {string} account
 * @param {string} token
 */
async function claim(db, account, token) {
  const sql = "UPDATE accounts SET token = $2, claimed = true WHERE id = $1 AND token < $2";
  const { rowCount } = await db.query(sql, [account, token]);
  if (rowCount === 0) throw new LeaseError(`A newer holder has claimed account ${account}. Retry later.`);
}

/**
 * Whether this operation was already applied. Throws if its key belongs to a different one.
 * @param {Database} db
 * @param {Operation} operation
 */
async function isDuplicate(db, { account, id, amount }) {
  // A row lock is a write, so this waits for a synchronous standby. A plain SELECT could report a key that a
  // failover then erases.
  const [stored] = (await db.query("SELECT account, amount FROM operations WHERE id = $1 FOR SHARE", [id])).rows;
  if (!stored) return false;
  if (stored.account === account && Number(stored.amount) === amount) return true;
  throw new Error(`Key ${id} was already used for amount ${stored.amount} on account ${stored.account}.`);
}

/** @param {Operation} operation */
function checked({ account, id, amount }) {
  if (typeof account !== "string" || !account) throw new TypeError(`account must be a nonempty string: ${account}.`);
  if (typeof id !== "string" || !id) throw new TypeError(`id must be a nonempty string: ${id}.`);
  if (!Number.isSafeInteger(amount)) throw new TypeError(`amount must be an integer number of cents: ${amount}.`);
  return { account, id, amount };
}
