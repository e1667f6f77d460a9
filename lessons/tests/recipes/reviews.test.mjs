// Runs the pull requests printed in "Do you need a lock?" on PostgreSQL, under the fault that decides each review.
//
// DynamoDB's lock is a stand-in, so that a test can expire it without waiting. write-skew.test.mjs runs review 7.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Redis } from "ioredis";

import { assertSays } from "./harness/advice.mjs";
import { startRedis } from "./harness/services.mjs";
import {
  compile as compileWith,
  overlap,
  readLesson,
  startDatabase,
  tagged,
  transaction,
  withoutMarks,
} from "./harness/sql.mjs";

const PAGE = "course/do-you-need-a-lock/text.md";
const lesson = readLesson("do-you-need-a-lock");
const blocks = [...lesson.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => withoutMarks(code));
const [reportCode, adjustCode, remindCode, stockCode, depositCode, cleanUpCode, ...others] = blocks;

const { postgres, pool } = await startDatabase(`
  CREATE TABLE locks (name text PRIMARY KEY, until timestamptz NOT NULL DEFAULT '-infinity');
  CREATE TABLE accounts (id text PRIMARY KEY, balance integer NOT NULL DEFAULT 100, token bigint NOT NULL DEFAULT 0);
  CREATE TABLE invoices (id text PRIMARY KEY, sent boolean NOT NULL DEFAULT false, token bigint NOT NULL DEFAULT 0);
  CREATE TABLE stock (id text PRIMARY KEY, units integer NOT NULL DEFAULT 100);
  CREATE TABLE deposits (id text PRIMARY KEY)`);
const sql = tagged(pool);

const compile = (code, globals) => compileWith(code, { sql, TTL: 30_000, ...globals });

/** A lock whose previous grant has always expired. */
function expiringLock() {
  let token = 0;
  return { acquire: () => ++token };
}

/** Wraps `sql` to pause its caller after the first statement, for as long as `meanwhile` runs. */
function pausedAfterFirstStatement(meanwhile) {
  let paused;
  return async (...statement) => {
    const rows = await sql(...statement);
    await (paused ??= meanwhile());
    return rows;
  };
}

/** Review 2's function, whose caller passes what it computes from the row. */
function adjusting(globals) {
  const code = adjustCode.replace("compute(row.balance, n)", "await n(row)");
  return compile(code, globals);
}

const balance = async (id) => (await sql`SELECT balance FROM accounts WHERE id = ${id}`)[0].balance;
const units = async (id) => (await sql`SELECT units FROM stock WHERE id = ${id}`)[0].units;

test("every code block in the last lesson is run", () => {
  assert.deepEqual(
    others.map((code) => /function (\w+)/.exec(code)[1]),
    ["book"],
  );
});

test("review 1: a second build starts a minute into the first, unless the TTL outlasts it", async () => {
  assertSays(
    PAGE,
    "[x] 2: Reject. The lock expires during a healthy run.",
    "Keep renewing the lock, or make its TTL outlast the build and release it afterward.",
  );
  await sql`INSERT INTO locks VALUES ('report')`;
  async function countBuilds(code) {
    await sql`UPDATE locks SET until = '-infinity'`;
    let nBuilds = 0;
    const buildReport = compile(code, { build });
    async function build() {
      if (++nBuilds > 1) return;
      await buildReport();
      assert.equal(nBuilds, 1, "the lock is held at first");
      await sql`UPDATE locks SET until = until - interval '1 minute'`;
      await buildReport();
    }
    await buildReport();
    return nBuilds;
  }
  assert.equal(await countBuilds(reportCode), 2);
  assert.equal(await countBuilds(reportCode.replace("30 seconds", "15 minutes")), 1);
});

test("review 1: of two overlapping calls, one gets the lock", async (t) => {
  assertSays(PAGE, "One node wins, but its lock expires long before it finishes.");
  await sql`INSERT INTO locks VALUES ('report') ON CONFLICT (name) DO UPDATE SET until = '-infinity'`;
  const build = t.mock.fn();
  const buildReport = (db) => compile(reportCode, { sql: tagged(db), build })();
  await overlap(pool, buildReport, buildReport);
  assert.equal(build.mock.callCount(), 1);
});

test("review 1: a long TTL stalls the job after a healthy run too, unless the lock is released", async () => {
  assertSays(PAGE, "Keep renewing the lock, or make its TTL outlast the build and release it afterward.");
  let nBuilds = 0;
  const buildReport = compile(reportCode.replace("30 seconds", "15 minutes"), { build: () => nBuilds++ });
  const release = () => sql`INSERT INTO locks VALUES ('report') ON CONFLICT (name) DO UPDATE SET until = '-infinity'`;
  await release();
  await buildReport();
  await sql`UPDATE locks SET until = until - interval '6 minutes'`;
  await buildReport();
  assert.equal(nBuilds, 1);
  await release();
  await buildReport();
  assert.equal(nBuilds, 2);
});

test("review 2: a stale holder is fenced, whether it pauses before or after its claim", async () => {
  assertSays(
    PAGE,
    "[x] unchanged: Approve. It claims as it reads, and the write checks the claim.",
    "Every writer uses this function, whose lease lives in a second database, a DynamoDB table in one region.",
  );
  await sql`INSERT INTO accounts VALUES ('fenced')`;
  const adjust = adjusting({ lock: expiringLock() });
  const stale = await adjust("fenced", async (row) => {
    assert.equal(await adjust("fenced", (newer) => newer.balance + 20), "done");
    return row.balance - 5;
  });
  assert.equal(stale, "fenced");
  const withOldToken = adjusting({ lock: { acquire: () => 1 } });
  assert.equal(await withOldToken("fenced", () => assert.fail("the claim must be rejected")), "fenced");
  assert.equal(await balance("fenced"), 120);
});

test("review 2: a stale write is fenced between the new holder's read and write", async () => {
  assertSays(
    PAGE,
    "A can pause in `compute` for as long as it likes, because once B has claimed, A's write matches no row.",
  );
  await sql`INSERT INTO accounts VALUES ('gap')`;
  const adjust = adjusting({ lock: expiringLock() });
  const hasRead = Promise.withResolvers();
  let newer;
  const stale = adjust("gap", async (row) => {
    newer = adjust("gap", async (current) => {
      hasRead.resolve();
      await stale;
      return current.balance + 20;
    });
    await hasRead.promise;
    return row.balance - 5;
  });
  assert.deepEqual([await stale, await newer, await balance("gap")], ["fenced", "done", 120]);
});

test("review 2: a claim waits for the old holder's uncommitted write, and reads it", async () => {
  assertSays(PAGE, "This is claiming before you read, in SQL.");
  await sql`INSERT INTO accounts VALUES ('slow')`;
  const lock = expiringLock();
  const add = (amount) => (db) => adjusting({ sql: tagged(db), lock })("slow", (row) => row.balance + amount);
  assert.deepEqual([await overlap(pool, add(-5), add(20)), await balance("slow")], [["done", "done"], 115]);
});

test("review 2: a counter that repeats a number loses an update", async () => {
  assertSays(
    PAGE,
    "Each grant atomically increments a counter there, which is never deleted, and `acquire` returns it.",
    "Their counter can live elsewhere if it never repeats a number, and each holder claims the row.",
  );
  await sql`INSERT INTO accounts VALUES ('repeated')`;
  const adjust = adjusting({ lock: { acquire: () => 1 } });
  const addDuringPause = async (row) => {
    await adjust("repeated", (newer) => newer.balance + 20);
    return row.balance - 5;
  };
  assert.deepEqual([await adjust("repeated", addDuringPause), await balance("repeated")], ["done", 95]);
});

test("review 3: a holder that pauses after its claim sends a second email", async () => {
  assertSays(
    PAGE,
    "[x] 2: Reject. The effect is in a system that checks nothing.",
    "The fence guards the row, but the email service checks no token, so A can claim, pause, and send after B has.",
  );
  await sql`INSERT INTO invoices VALUES ('healthy'), ('paused')`;
  let nSent = 0;
  const globals = { mutex: expiringLock(), mailer: { call: () => nSent++ } };
  const remind = compile(remindCode, globals);
  await remind("healthy");
  await remind("healthy");
  assert.equal(nSent, 1);
  await compile(remindCode, { ...globals, sql: pausedAfterFirstStatement(() => remind("paused")) })("paused");
  assert.equal(nSent, 3);
});

test("review 3: setting `sent` in the claim prevents the duplicate, but a crash loses the email", async () => {
  assertSays(
    PAGE,
    "Unless the provider deduplicates, you must choose: set `sent` in the claim and risk losing an email, or set it last and risk a duplicate.",
  );
  await sql`INSERT INTO invoices VALUES ('once'), ('lost')`;
  const code = remindCode.replace("SET token =", "SET sent = true, token =");
  let nSent = 0;
  const globals = { mutex: expiringLock(), mailer: { call: () => nSent++ } };
  const remind = compile(code, globals);
  await compile(code, { ...globals, sql: pausedAfterFirstStatement(() => remind("once")) })("once");
  assert.equal(nSent, 1);
  const crashing = pausedAfterFirstStatement(() => Promise.reject(new Error("crashed")));
  await assert.rejects(compile(code, { ...globals, sql: crashing })("lost"), /crashed/);
  await remind("lost");
  assert.equal(nSent, 1);
});

test("review 4: a holder whose lock expires loses an update, whichever client writes last", async (t) => {
  assertSays(PAGE, "[x] 105: Reject. An expired holder can still write its old sum.");
  const server = await startRedis();
  const redis = new Redis(server.path);
  t.after(() => Promise.all([redis.disconnect(), server.crash()]));
  const unlock = `if redis.call("GET", KEYS[1]) == ARGV[1] then redis.call("DEL", KEYS[1]) end`;
  redis.defineCommand("delIfEqual", { numberOfKeys: 1, lua: unlock });
  const globals = { redis };

  /** Starts a call, and pauses it after its read. Returns a function that finishes it. */
  async function start(id, n) {
    const [hasRead, resumed] = [Promise.withResolvers(), Promise.withResolvers()];
    const paused = pausedAfterFirstStatement(() => Promise.all([hasRead.resolve(), resumed.promise]));
    const call = compile(stockCode, { ...globals, sql: paused })(id, n);
    await hasRead.promise;
    return () => Promise.all([resumed.resolve(), call]);
  }
  for (const [order, expected] of Object.entries({ BA: 105, AB: 120 })) {
    await sql`INSERT INTO stock VALUES (${order})`;
    const A = await start(order, 5);
    await assert.rejects(compile(stockCode, globals)(order, 20), /busy/);
    await redis.pexpire(`lock:${order}`, 0);
    const finish = { A, B: await start(order, 20) };
    for (const client of order) await finish[client]();
    assert.equal(await units(order), expected);
  }
});

test("review 4: overlapping calls of the one statement need no lock", async () => {
  assertSays(PAGE, "`SET units = units + ${n}` would need no lock at all, only a key for retries.");
  await sql`INSERT INTO stock VALUES ('atomic')`;
  const [, fix] = /`(SET units = units .*?)`/.exec(lesson);
  const add = (n) => (db) => compile(`sql\`UPDATE stock ${fix} WHERE id = 'atomic'\``, { sql: tagged(db), n });
  await overlap(pool, add(5), add(20));
  assert.equal(await units("atomic"), 125);
});

/** Review 5's function. A caller that passes its own connection also ends the transaction. */
function onDeposit(db) {
  const begin = (work) => (db === pool ? transaction(pool, (tx) => work(tagged(tx))) : work(tagged(db)));
  return compile(depositCode, { sql: { begin } });
}

for (const end of ["COMMIT", "ROLLBACK"]) {
  test(`review 5: a deposit is credited once, if its second delivery waits for a ${end} of the first`, async () => {
    assertSays(
      PAGE,
      "[x] 20: Approve. The deposit's ID and the credit commit together.",
      "The account exists, and its other writers also add in one statement.",
      "In PostgreSQL, the primary key makes the second `INSERT` wait for the first, and then do nothing.",
    );
    await sql`INSERT INTO accounts VALUES (${end})`;
    const deliver = (db, id = `${end}-1`) => onDeposit(db)(id, end, 20);
    await overlap(pool, deliver, deliver, { end });
    assert.equal(await balance(end), 120);
    await deliver(pool);
    await deliver(pool, `${end}-2`);
    assert.equal(await balance(end), 140);
  });
}

test("review 5: using the event's ID as the key credits one deposit twice", async () => {
  assertSays(PAGE, "The key must be the deposit's ID: with the event's ID, each event would be credited.");
  await sql`INSERT INTO accounts VALUES ('by-event')`;
  for (const id of ["event-4", "event-5"]) await onDeposit(pool)(id, "by-event", 20);
  assert.equal(await balance("by-event"), 140);
});

/** Prepares both sides of a transfer of $30 between two new accounts, under the accounts' names. */
async function prepareTransfer(payer, payee) {
  await sql`INSERT INTO accounts VALUES (${payer}), (${payee})`;
  for (const [id, amount] of Object.entries({ [payer]: -30, [payee]: 30 })) {
    await postgres.sql`BEGIN; UPDATE accounts SET balance = balance + ${amount} WHERE id = ${id}; PREPARE TRANSACTION ${id}`;
  }
}

const rollBackPrepared = (gid) => postgres.sql`ROLLBACK PREPARED ${gid}`;

test("review 6: the cleanup job rolls back one side of a committed transfer", async () => {
  assertSays(
    PAGE,
    "[x] committed: Reject. The coordinator may have logged COMMIT.",
    "Alice pays, the coordinator crashes, and the job rolls back Bob's side, so $30 is gone.",
  );
  await prepareTransfer("alice", "bob");
  await sql`COMMIT PREPARED 'alice'`;
  const cleanUp = compile(cleanUpCode, { rollBackPrepared });
  await cleanUp("5 minutes");
  assert.equal((await sql`SELECT gid FROM pg_prepared_xacts`).count, 1);
  await cleanUp("0 seconds");
  await assert.rejects(sql`COMMIT PREPARED 'bob'`, /does not exist/);
  assert.deepEqual([await balance("alice"), await balance("bob")], [70, 100]);
});

test("review 6: a rollback before any decision loses the money too, because the coordinator can still commit", async () => {
  assertSays(PAGE, "It may roll back only once the coordinator has logged ABORT.");
  await prepareTransfer("carol", "dave");
  // Only the job on the payee's database has run so far.
  await compile(cleanUpCode, { rollBackPrepared: (gid) => gid === "dave" && rollBackPrepared(gid) })("0 seconds");
  await sql`COMMIT PREPARED 'carol'`;
  assert.deepEqual([await balance("carol"), await balance("dave")], [70, 100]);
});
