// Races two bookings through the course's last review, and through each fix on the transaction recipe's page.

import assert from "node:assert/strict";
import { test } from "node:test";

import pg from "pg";

import { assertSays } from "./harness/advice.mjs";
import { codeBlocks } from "./harness/files.mjs";
import { startPgBouncer } from "./harness/pgbouncer.mjs";
import { compile, overlap, readLesson, startDatabase, tagged, transaction, withoutMarks } from "./harness/sql.mjs";

const [REVIEW, RECIPE] = ["course/do-you-need-a-lock/text.md", "articles/in-our-system/one-transaction.md"];
const lesson = readLesson("do-you-need-a-lock");
const bookCode = withoutMarks(/^async function book\([^]*?^}/m.exec(lesson)[0]);
const [check, table, insert, advisoryLock, ...untested] = codeBlocks("sql");
const [exclusion] = /(?<=`)EXCLUDE [^`]+/.exec(lesson);

// The schema `plain` has the same table without the constraint. The review's table has whole hours.
const { postgres, pool } = await startDatabase(`${table}
  CREATE SCHEMA plain; CREATE TABLE plain.bookings (room bigint NOT NULL, during tstzrange NOT NULL, id text);
  CREATE SCHEMA review; CREATE TABLE review.bookings (room integer, starts integer, ends integer);
  CREATE TABLE review.rooms AS SELECT generate_series(1, 1000) AS id;
  CREATE SCHEMA fixed; CREATE TABLE fixed.bookings (LIKE review.bookings, ${exclusion})`);

const hours = (from, to) => `[2030-01-01 ${from}:00, 2030-01-01 ${to}:00)`;
const [EARLY, LATE, ADJACENT] = [hours(9, 11), hours(10, 12), hours(11, 12)];
const BOTH_ORDERS = [
  [EARLY, LATE],
  [LATE, EARLY],
];
let lastRoom = 0;

/** Runs `book(tx, room, during)` in two overlapping transactions, in both orders. Returns each race's results. */
async function race(book, { level = "READ COMMITTED", schema = "plain" } = {}) {
  const options = { begin: `BEGIN ISOLATION LEVEL ${level}; SET LOCAL search_path = ${schema}` };
  const races = [];
  for (const [first, second] of BOTH_ORDERS) {
    const room = ++lastRoom;
    const later = () => transaction(pool, (tx) => book(tx, room, second), options).catch((error) => error.code);
    const results = overlap(pool, (tx) => book(tx, room, first), later, options);
    races.push(await results.then(String, (error) => error.code));
  }
  return races;
}

const twice = (result) => [result, result];

function reviewed(tx, room, during) {
  const hours = during.match(/\d+(?=:00)/g).map(Number);
  return compile(bookCode, { sql: { begin: (work) => work(tagged(tx)) } })(room, ...hours);
}

async function checkAndInsert(tx, ...booking) {
  if ((await tx.query(check, booking)).rowCount > 0) return "taken";
  await tx.query("INSERT INTO bookings VALUES ($1, $2)", booking);
  return "booked";
}

async function underAdvisoryLock(tx, room, during) {
  await tx.query(advisoryLock, [room]);
  return checkAndInsert(tx, room, during);
}

test("this file runs every SQL block of the recipes", () => assert.deepEqual(untested, []));

for (const [name, book, schema] of [
  ["review 7", reviewed, "review"],
  ["the page's check", checkAndInsert, "plain"],
]) {
  test(`${name} double-books, also at REPEATABLE READ, and SERIALIZABLE aborts one caller`, async () => {
    assertSays(
      REVIEW,
      "[x] 2: Reject. It can't lock a row that doesn't exist yet.",
      "That keeps each caller's view from changing, so both still see a free room.",
      "`SERIALIZABLE` would abort one of them.",
    );
    assertSays(RECIPE, "This is write skew, and `REPEATABLE READ` doesn't prevent it either.");
    assert.deepEqual(await race(book, { schema }), twice("booked,booked"));
    assert.deepEqual(await race(book, { schema, level: "REPEATABLE READ" }), twice("booked,booked"));
    for (const result of await race(book, { schema, level: "SERIALIZABLE" })) assert.match(result, /40001/);
  });
}

test("review 7's constraint rejects the second insert", async () => {
  assertSays(
    REVIEW,
    "Or let the table enforce the rule with `EXCLUDE USING gist (room WITH =, int4range(starts, ends) WITH &&)`, and only one insert can succeed.",
  );
  assert.deepEqual(await race(reviewed, { schema: "fixed" }), twice("booked,23P01"));
});

test("review 7 books once if it first locks the room's row", async () => {
  assertSays(REVIEW, "Lock a row that does exist, such as the room's in `rooms`, before the check.");
  async function underRoomLock(tx, room, during) {
    await tx.query("SELECT FROM rooms WHERE id = $1 FOR UPDATE", [room]);
    return reviewed(tx, room, during);
  }
  assert.deepEqual(await race(underRoomLock, { schema: "review" }), twice("booked,taken"));
});

/** The page's procedure: insert, and then look up the key. */
async function bookWithKey(db, ...booking) {
  await db.query(insert, booking);
  const { rowCount } = await db.query("SELECT FROM bookings WHERE id = $1 AND room = $2 AND during = $3", booking);
  return rowCount === 1 ? "booked" : "taken";
}

test("the page's constraint admits one of two overlapping bookings, its duplicate and an adjacent one", async () => {
  assertSays(RECIPE, "So look up the `id` next, in a separate statement, and compare its room and time.");
  const keyed = (db, room, during) => bookWithKey(db, `${room} ${during}`, room, during);
  assert.deepEqual(await race(keyed, { schema: "public" }), twice("booked,taken"));
  for (const [second, end] of [
    [EARLY, "COMMIT"],
    [ADJACENT, "COMMIT"],
    [LATE, "ROLLBACK"],
  ]) {
    const room = ++lastRoom;
    const [, result] = await overlap(
      pool,
      (tx) => keyed(tx, room, EARLY),
      (db) => keyed(db, room, second),
      { end },
    );
    assert.equal(result, "booked", `${second} after ${end}`);
  }
});

test("the page's constraint books each room once among simultaneous callers, without a deadlock", async () => {
  assertSays(RECIPE, "A booking then needs no check and no lock, only an idempotency key as its `id`:");
  for (let round = 0; round < 50; round += 1) {
    const room = ++lastRoom;
    const calls = [EARLY, LATE, EARLY, LATE].map((during, n) => bookWithKey(pool, `${room} ${n}`, room, during));
    assert.deepEqual((await Promise.all(calls)).toSorted(), ["booked", "taken", "taken", "taken"]);
  }
});

test("an advisory lock prevents the double booking, but not at REPEATABLE READ or in the check's statement", async () => {
  assertSays(
    RECIPE,
    "If no constraint fits, have every writer lock something that stands for the missing rows.",
    "The lock must be a statement of its own, because a statement sees only what was committed when it began, and that was before it waited for the lock.",
    "For the same reason, this fails at `REPEATABLE READ`, where the whole transaction sees only what its first statement saw.",
  );
  assert.deepEqual(await race(underAdvisoryLock), twice("booked,taken"));
  assert.deepEqual(await race(underAdvisoryLock, { level: "REPEATABLE READ" }), twice("booked,booked"));
  const inOneStatement = `
    WITH locked AS (${advisoryLock.replace(";", "")})
    INSERT INTO bookings SELECT $1, $2 FROM locked
    WHERE NOT EXISTS (SELECT FROM bookings, locked WHERE room = $1 AND during && $2)`;
  assert.deepEqual(
    await race(async (tx, ...booking) => (await tx.query(inOneStatement, booking)).rowCount),
    twice("1,1"),
  );
});

test("under an advisory lock, only the key tells a retry from a rival", async () => {
  assertSays(
    RECIPE,
    "Then look up the idempotency key, check for a conflict, and insert.",
    "Without the key, a retry would mistake its own booking for another's.",
  );
  const withKey = async (tx, room, during) => {
    await tx.query(advisoryLock, [room]);
    const id = `${room} ${during}`;
    if ((await tx.query("SELECT FROM bookings WHERE id = $1", [id])).rowCount > 0) return "booked";
    if ((await tx.query(check, [room, during])).rowCount > 0) return "taken";
    await tx.query("INSERT INTO bookings VALUES ($1, $2, $3)", [room, during, id]);
    return "booked";
  };
  const duplicated = (book) => (tx, room) => book(tx, room, EARLY);
  assert.deepEqual(await race(withKey), twice("booked,taken"));
  assert.deepEqual(await race(duplicated(withKey)), twice("booked,booked"));
  assert.deepEqual(await race(duplicated(underAdvisoryLock)), twice("booked,taken"));
  assert.equal((await pool.query("SELECT FROM plain.bookings WHERE room = $1", [lastRoom - 2])).rowCount, 1);
});

test("in PgBouncer's transaction mode, two clients both get a connection's lock, but not a transaction's", async (t) => {
  assertSays(
    RECIPE,
    "Avoid `pg_advisory_lock`, which belongs to a connection instead.",
    "In PgBouncer's transaction mode, clients share connections, so two of them can both get that lock.",
  );
  const pooler = await startPgBouncer(postgres, "test", "pool_mode = transaction");
  const clients = [new pg.Client(pooler.url), new pg.Client(pooler.url)];
  t.after(() => Promise.all(clients.map((client) => client.end())).finally(pooler.stop));
  const isGranted = async (client, lock) => (await client.query(`SELECT ${lock} AS granted`)).rows[0].granted;
  for (const client of clients) {
    await client.connect();
    assert.ok(await isGranted(client, "pg_try_advisory_lock(-1)"));
  }
  await clients[0].query("BEGIN");
  await clients[0].query(advisoryLock, [-2]);
  assert.ok(!(await isGranted(clients[1], "pg_try_advisory_xact_lock(-2)")));
  await clients[0].query("COMMIT");
  assert.ok(await isGranted(clients[1], "pg_try_advisory_xact_lock(-2)"));
});
