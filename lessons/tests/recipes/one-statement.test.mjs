// Races two single statements, to show which checks one statement can make at READ COMMITTED.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { SCHEMA, adjust } from "../../recipes/adjust.mjs";
import { inTransaction } from "../../recipes/transaction.mjs";
import { assertSays } from "./harness/advice.mjs";
import { overlap, startDatabase } from "./harness/sql.mjs";

const RECIPE = "articles/in-our-system/one-statement.md";

const { pool } = await startDatabase(`${SCHEMA}
  CREATE TABLE bookings (room bigint);
  CREATE TABLE unique_bookings (room bigint UNIQUE)`);

beforeEach(() =>
  pool.query(`
    TRUNCATE accounts, operations, bookings, unique_bookings;
    INSERT INTO accounts VALUES ('alice', 10000), ('savings', 0)`),
);

/** Starts the second statement before the first has committed. Returns how many rows each one changed. */
async function race(first, second = first) {
  const run = (text) => async (db) => (await db.query(text)).rowCount;
  return overlap(pool, run(first), run(second));
}

const withdraw = (check, account = "alice") =>
  `UPDATE accounts SET balance = balance - 6000 WHERE id = '${account}' AND ${check}`;

/** Each of two $60 withdrawals is within a daily limit of $100, but both together are not. */
const WITHIN_LIMIT = "(SELECT coalesce(-sum(amount), 0) FROM operations WHERE account = 'alice') + 6000 <= 10000";

/** `adjust`'s own statement, which locks the account, with the limit added to it. */
const withdrawWithinLimit = (id) => async (db) => {
  const query = (text, values) => db.query(text.replace("FROM target", `$& WHERE ${WITHIN_LIMIT}`), values);
  // `adjust` takes a statement that changed nothing for a missing account.
  return adjust({ query }, { account: "alice", id, amount: -6000 }).catch((error) => {
    assert.equal(error.code, "not_found");
    return "rejected";
  });
};

test("every page that recommends one statement limits its check to the row that it updates", () => {
  assertSays(
    "course/do-you-need-a-lock/text.md",
    "| The database can compute the change, and any check reads only the row being updated. | One atomic statement |",
  );
  assertSays(
    "course/lost-replies/text.md",
    "Often a row is enough: if your data is in one SQL database, use one statement that checks only the row being updated, or a short transaction that locks before it checks.",
  );
  assertSays(
    "articles/in-our-system.md",
    "| The database can compute the change, as in a deposit or a transfer, and any check reads only the row being updated. | One atomic statement.",
  );
  assertSays(
    RECIPE,
    "Use this when the database can compute the change, and any check reads only the row being updated.",
  );
});

test("a check on the row being updated stops the second withdrawal", async () => {
  assertSays(
    RECIPE,
    "`WHERE balance >= 6000` is safe in an `UPDATE`, because PostgreSQL rereads that row after waiting for its lock.",
  );
  assert.deepEqual(await race(withdraw("balance >= 6000")), [1, 0]);
});

const STALE = "But a plain subquery still sees the data from before the wait.";
const SKEW =
  "So two withdrawals can both pass a daily limit that it sums, and two callers of `INSERT … WHERE NOT EXISTS` can both book one room.";

test("a subquery lets both withdrawals pass, even if it reads the row being updated", async () => {
  assertSays(RECIPE, STALE);
  assert.deepEqual(await race(withdraw("(SELECT balance FROM accounts WHERE id = 'alice') >= 6000")), [1, 1]);
});

test("a check on the total of two accounts lets both withdrawals pass", async () => {
  assertSays(RECIPE, STALE);
  const check = "(SELECT sum(balance) FROM accounts) >= 6000";
  assert.deepEqual(await race(withdraw(check), withdraw(check, "savings")), [1, 1]);
});

test("a daily limit in adjust's statement lets both withdrawals pass, despite its row lock", async () => {
  assertSays(RECIPE, SKEW);
  assert.deepEqual(await overlap(pool, withdrawWithinLimit("a"), withdrawWithinLimit("b")), ["applied", "applied"]);
  assert.equal(await withdrawWithinLimit("c")(pool), "rejected");
});

test("a daily limit holds if an earlier statement locks the account", async () => {
  assertSays(
    RECIPE,
    "To check other rows, use a constraint, or have every writer lock the account first, in a separate statement of the same transaction.",
  );
  const lockFirst = (id) => async (tx) => {
    await tx.query("SELECT FROM accounts WHERE id = 'alice' FOR NO KEY UPDATE");
    return withdrawWithinLimit(id)(tx);
  };
  const outcomes = await overlap(pool, lockFirst("a"), () => inTransaction(pool, lockFirst("b")));
  assert.deepEqual(outcomes, ["applied", "rejected"]);
});

test("INSERT … WHERE NOT EXISTS books one room twice, and a constraint only once", async () => {
  assertSays(RECIPE, SKEW);
  assertSays(
    "course/do-you-need-a-lock/text.md",
    "| No two rows may conflict, such as two bookings of one room. | A constraint |",
  );
  const ifFree = "INSERT INTO bookings SELECT 1 WHERE NOT EXISTS (SELECT FROM bookings WHERE room = 1)";
  assert.deepEqual(await race(ifFree), [1, 1]);
  assert.deepEqual(await race("INSERT INTO unique_bookings VALUES (1) ON CONFLICT DO NOTHING"), [1, 0]);
});
