// Runs the SQL snippet of "The fix as code" on PostgreSQL.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { overlap, startDatabase, statementsOf } from "./harness/sql.mjs";
import { SQL, revert } from "../../../worker/tests/snippets/source.mjs";

const { postgres, pool } = await startDatabase(statementsOf(SQL)[0]);
const run = (text) => postgres.sql([text]);

const CRASH = "SELECT pg_terminate_backend(pg_backend_pid())";
let rowCount = 0;

/** A client for a new account. Like a driver, it prepares each statement and sends the parameters as text. */
function newRow(source = SQL) {
  const [, claim, write] = statementsOf(source);
  const account = `account-${++rowCount}`;
  // Without the fix, the read doesn't use the token, so PostgreSQL can't infer its type.
  const types = source === SQL ? "" : "(text, bigint)";
  const bind = (statement, ...values) => {
    const parameters = [account, ...values].map((value) => (value === null ? "NULL" : `'${value}'`));
    return `PREPARE statement ${types} AS ${statement}; EXECUTE statement (${parameters.join()})`;
  };
  const statements = { claim: (token) => bind(claim, token), write: (token, cents) => bind(write, token, cents) };
  return {
    statements,
    /** Returns the value that the claim read. The `PREPARE` tag comes first, so it is parsed as the column name. */
    read: async (token) => (await run(statements.claim(token))).at(-1).PREPARE,
    claim: async (token) => (await run(statements.claim(token))).count === 1,
    write: async (token, cents) => (await run(statements.write(token, cents))).count === 1,
    insert: (token, cents) => postgres.sql`INSERT INTO balances VALUES (${account}, ${cents}, ${token})`,
    delete: () => postgres.sql`DELETE FROM balances WHERE account = ${account}`,
    stored: async () => (await postgres.sql`SELECT cents, token FROM balances WHERE account = ${account}`)[0],
  };
}

test("upsert.sql: a stale holder can't write between the new holder's read and write", async () => {
  assertSays("course/somebody-elses-store/text.md", "The row still needs a claim.");
  const withdrawTwice = async (row) => {
    await row.insert(1, 100);
    const [stale, current] = [await row.read(1), await row.read(2)];
    const isPaid = await row.write(1, stale - 60);
    assert.ok(await row.write(2, current - 30));
    // A fenced client acquires the lease again, and starts over.
    if (!isPaid) assert.ok(await row.write(3, (await row.read(3)) - 60));
    return (await row.stored()).cents;
  };
  assert.equal(await withdrawTwice(newRow(revert(SQL))), 70);
  assert.equal(await withdrawTwice(newRow()), 10);
});

test("upsert.sql: a claim and a stale write that overlap lose nothing, in either order", async () => {
  assertSays("course/somebody-elses-store/text.md", "The check and the write must be atomic.");
  const [, claim, write] = statementsOf(SQL);
  const steps = (account) => [(db) => db.query(write, [account, 1, 40]), (db) => db.query(claim, [account, 2])];
  await pool.query("INSERT INTO balances VALUES ('write first', 100, 1), ('claim first', 100, 1)");
  const [applied, read] = await overlap(pool, ...steps("write first"));
  assert.deepEqual([applied.rowCount, read.rows], [1, [{ cents: "40" }]]);
  const [earlyRead, rejected] = await overlap(pool, ...steps("claim first").toReversed());
  assert.deepEqual([rejected.rowCount, earlyRead.rows], [0, [{ cents: "100" }]]);
});

test("upsert.sql: a claim fences a row that doesn't exist yet", async () => {
  const row = newRow();
  assert.deepEqual([await row.write(1, 95), await row.read(2)], [false, 0]);
  assert.deepEqual([await row.claim(1), await row.write(1, 95), await row.write(2, 120)], [false, false, true]);
});

test("upsert.sql: a NULL or mistyped argument changes nothing", async () => {
  const row = newRow();
  await assert.rejects(row.claim(null), /not-null constraint/);
  await row.insert(3, 100);
  await assert.rejects(row.claim(null), /not-null constraint/);
  await assert.rejects(row.write(3, null), /not-null constraint/);
  assert.equal(await row.write(null, 0), false);
  for (const token of [NaN, 3.5, ""]) {
    await assert.rejects(row.claim(token), /invalid input syntax/);
    await assert.rejects(row.write(token, 0), /invalid input syntax/);
  }
  assert.deepEqual(await row.stored(), { cents: 100, token: 3 });
});

test("upsert.sql: a retry with an older or unclaimed token is fenced", async () => {
  const row = newRow();
  await row.insert(999, 100);
  assert.deepEqual([await row.read(1004), await row.read(1004), await row.claim(999)], [100, 100, false]);
  assert.deepEqual([await row.write(999, 95), await row.write(1005, 95)], [false, false]);
});

test("upsert.sql: a retry succeeds after a lost connection, before or after the commit", async () => {
  for (const ending of [CRASH, `COMMIT; ${CRASH}`]) {
    const row = newRow();
    await row.insert(1, 100);
    await assert.rejects(run(`BEGIN; ${row.statements.claim(2)}; ${ending}`), /terminating connection/);
    assert.equal(await row.read(2), 100);
    await assert.rejects(run(`BEGIN; ${row.statements.write(2, 120)}; ${ending}`), /terminating connection/);
    assert.deepEqual([await row.write(2, 120), await row.write(1, 95)], [true, false]);
    assert.deepEqual(await row.stored(), { cents: 120, token: 2 });
  }
});

test("upsert.sql: a write can't recreate a deleted row, but a stale claim can", async () => {
  assertSays("snippets/upsert.sql", "Each row has its own fence: never DELETE it.");
  const row = newRow();
  await row.claim(2);
  await row.delete();
  assert.deepEqual([await row.write(1, 95), await row.claim(1)], [false, true]);
});
