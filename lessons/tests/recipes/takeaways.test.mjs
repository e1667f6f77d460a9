// Runs what the lessons' right answers and takeaways say about SQL on PostgreSQL, in both orders of each race.
// The reviews, the sources of tokens and the snippets have their own files.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { SCHEMA, adjust } from "../../recipes/adjust.mjs";
import { assertSays } from "./harness/advice.mjs";
import { compile, listing, overlap, readLesson, startDatabase, transaction } from "./harness/sql.mjs";

const [ledgerTable] = /CREATE TABLE IF NOT EXISTS ledger [^;]+/.exec(readLesson("somebody-elses-store"));
const { pool } = await startDatabase(`${ledgerTable}; ${SCHEMA}
  ALTER TABLE accounts ALTER balance TYPE integer, ADD holder text`);

beforeEach(() =>
  pool.query(`
    TRUNCATE accounts, operations, ledger;
    INSERT INTO accounts VALUES ('alice', 100), ('bob', 100);
    INSERT INTO ledger VALUES ('shop', 'balance', 100, 0, 1)`),
);

const run = (text, values) => (db) => db.query(text, values);
const balanceOf = async (db, id, lock = "") =>
  (await db.query(`SELECT balance FROM accounts WHERE id = $1 ${lock}`, [id])).rows[0].balance;
const setAlice = (db, balance) => db.query("UPDATE accounts SET balance = $1 WHERE id = 'alice'", [balance]);

test("the-paused-holder: a read with FOR UPDATE waits for the other deposit, and a plain read loses it", async () => {
  assertSays(
    "course/the-paused-holder/text.md",
    "Why not just use `SELECT … FOR UPDATE`?",
    "For existing rows in one database, you often should: the lock and the write share a transaction, so whatever takes the lock away also aborts the write.",
  );
  for (const [lock, expected] of [
    ["FOR UPDATE", [115, 115]],
    ["FOR NO KEY UPDATE", [115, 115]],
    ["", [120, 95]],
  ]) {
    const add = (amount) => async (tx) => setAlice(tx, (await balanceOf(tx, "alice", lock)) + amount);
    const balances = [];
    for (const [first, second] of [
      [-5, 20],
      [20, -5],
    ]) {
      await setAlice(pool, 100);
      await overlap(pool, add(first), () => transaction(pool, add(second)));
      balances.push(await balanceOf(pool, "alice"));
    }
    assert.deepEqual(balances, expected);
  }
});

test("lost-replies: two overlapping statements that add both count", async () => {
  assertSays("course/lost-replies/text.md", "If the store reads and writes in one step, you need no lock.");
  const [assignment] = /SET balance = balance \+ 20/.exec(readLesson("lost-replies"));
  const add = run(`UPDATE accounts ${assignment} WHERE id = 'alice'`);
  await overlap(pool, add, add);
  assert.equal(await balanceOf(pool, "alice"), 140);
});

test("two-accounts-one-decision: one statement that checks another row must lock it", async () => {
  assertSays(
    "course/two-accounts-one-decision/text.md",
    "And two accounts in one database need only one statement that locks both rows.",
  );
  for (const [lock, nChanged] of [
    ["", 1],
    ["FOR UPDATE", 0],
  ]) {
    await setAlice(pool, 100);
    const ifAliceHasMoney = run(`
      UPDATE accounts SET balance = 0
      WHERE id = 'bob' AND (SELECT balance FROM accounts WHERE id = 'alice' ${lock}) > 0`);
    const [, { rowCount }] = await overlap(pool, (tx) => setAlice(tx, 0), ifAliceHasMoney);
    assert.equal(rowCount, nChanged);
  }
});

for (const order of ["AB", "BA"]) {
  test(`redlock: a random value that is stored before the read rejects the earlier reader (${order})`, async () => {
    assertSays(
      "course/redlock/text.md",
      "Redlock's author, antirez, replies that the random value can serve for a compare-and-swap: store it before reading, and write only if it is unchanged.",
    );
    const claim = "UPDATE accounts SET holder = $1 WHERE id = 'alice' RETURNING balance";
    const writes = {};
    for (const [holder, amount] of Object.entries({ A: -5, B: 20 })) {
      const [{ balance }] = (await pool.query(claim, [holder])).rows;
      writes[holder] = run("UPDATE accounts SET balance = $2 WHERE holder = $1", [holder, balance + amount]);
    }
    const results = await overlap(pool, writes[order[0]], writes[order[1]]);
    assert.deepEqual([results[order.indexOf("A")].rowCount, await balanceOf(pool, "alice")], [0, 120]);
  });
}

const upsert = (db, key, value, token) =>
  db.query(listing("somebody-elses-store", "upsert"), ["shop", key, value, token]);

test("somebody-elses-store: counting rows stops a stale holder that writes last, and the row still needs a claim", async () => {
  assertSays(
    "course/somebody-elses-store/text.md",
    "A fence in a `WHERE` clause rejects silently.",
    "It protects the row, and only the row count tells the client to stop.",
    "The row still needs a claim.",
  );
  const buy = (price, token) => async (db) => {
    const scope = {
      // Both clients read before either wrote.
      readBalance: () => 100,
      upsert: async (...values) => (await upsert(db, "balance", ...values)).rows,
      warehouse: { ship() {} },
    };
    const call = compile(listing("somebody-elses-store", "counting"), scope)({ price }, token);
    return call.then(
      () => "shipped",
      (error) => error.message,
    );
  };
  assert.deepEqual(await overlap(pool, buy(90, 2), buy(60, 1)), ["shipped", "fenced"]);
  assert.deepEqual(await overlap(pool, buy(60, 3), buy(90, 4)), ["shipped", "shipped"]);
});

test("the-fence: a token column fences only its own row", async () => {
  assertSays(
    "course/the-fence/text.md",
    "But this ledger keeps a high-water mark in each row, as a `token` column in SQL does.",
    "A mark in each row protects only the rows that the new holder has claimed or written.",
  );
  await upsert(pool, "balance", 40, 2);
  const counts = [(await upsert(pool, "balance", 95, 1)).rowCount, (await upsert(pool, "canceled", 1, 1)).rowCount];
  assert.deepEqual(counts, [0, 1]);
});

test("the-coordinator-dies: a log that accepts one decision gives a recovery and a slow coordinator the same", async () => {
  assertSays(
    "course/the-coordinator-dies/text.md",
    "Recovery is simple as long as the log survives: the restarted coordinator carries out a logged decision, and otherwise logs ABORT.",
    "The log must accept only one of the two.",
  );
  await pool.query("CREATE TABLE decisions (id text PRIMARY KEY, decision text)");
  for (const [first, second] of [
    ["COMMIT", "ABORT"],
    ["ABORT", "COMMIT"],
  ]) {
    const decide = (decision) => async (db) => {
      await db.query("INSERT INTO decisions VALUES ($1, $2) ON CONFLICT DO NOTHING", [first, decision]);
      return (await db.query("SELECT decision FROM decisions WHERE id = $1", [first])).rows[0].decision;
    };
    assert.deepEqual(await overlap(pool, decide(first), decide(second)), [first, first]);
  }
});

test("the-coordinator-dies: the job moves the money once with the recipe's keys, whichever server finishes it", async () => {
  assertSays(
    "course/the-coordinator-dies/text.md",
    "The queue gives the job to another server, Spare, which sends the same idempotency keys, one for each step.",
    "The money arrives, provided that the job survives, both accounts keep their keys, and Bob can't reject a credit.",
  );
  const job = (id, beforeCredit) => {
    const add = (account) => (key, amount) => adjust(pool, { account, id: key, amount });
    const bob = { add: (...credit) => Promise.resolve(beforeCredit?.()).then(() => add("bob")(...credit)) };
    return compile(listing("the-coordinator-dies", "retrying").replace(/^\/\/.*\n/gm, ""), {
      alice: { add: add("alice") },
      bob,
    })(id, 30);
  };
  await assert.rejects(job("crashed", assert.fail));
  await job("crashed");
  await job("paused", () => job("paused"));
  assert.deepEqual([await balanceOf(pool, "alice"), await balanceOf(pool, "bob")], [40, 160]);
});

test("a prepared transaction stops VACUUM in a table that it never touched", async () => {
  assertSays(
    "course/do-you-need-a-lock/text.md",
    "PostgreSQL lists its in-doubt transactions in `pg_prepared_xacts`, and they keep their row locks and stop `VACUUM`.",
  );
  await pool.query("CREATE TABLE other WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 10000)");
  await transaction(pool, (tx) => setAlice(tx, 70), { end: "PREPARE TRANSACTION 'stuck'" });
  await pool.query("DELETE FROM other");
  async function isEmptyAfterVacuum() {
    await pool.query("VACUUM other");
    return (await pool.query("SELECT pg_relation_size('other') = 0 AS empty")).rows[0].empty;
  }
  assert.ok(!(await isEmptyAfterVacuum()));
  await pool.query("COMMIT PREPARED 'stuck'");
  assert.ok(await isEmptyAfterVacuum());
});
