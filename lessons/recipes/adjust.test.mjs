// Tests adjust.mjs on a real PostgreSQL server. Put both files in one folder, and run:
//
//   npm install pg
//   DATABASE_URL=postgres://user:password@localhost/database node --test
//
// The tests create their own schema and drop it afterward, so they don't touch your tables.
//
// To see why each safeguard is there, make one of these edits everywhere in adjust.mjs, and run the tests again:
//
// 1. Replace `token = $4` with `token >= $4`. The test "token:" finds 95 instead of 120.
// 2. Move `await claim(db, account, token);` down one line. The test "claim:" finds 120 instead of 115.
// 3. Replace `SELECT id, $2, $3` with `SELECT id, $2::text || random(), $3`. The test "key:" finds 140 instead of 120.
// 4. Delete `, claimed = false`. The test "mixing:" finds 95 instead of 115.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { after, before, beforeEach, test } from "node:test";

import pg from "pg";

import {
  LeaseError,
  SCHEMA,
  adjust,
  adjustWithLease,
  transfer,
} from "./adjust.mjs";

/** @import { Database, Operation } from "./adjust.mjs" */

const connectionString = process.env.DATABASE_URL;
if (!connectionString) {
  throw new Error(
    "DATABASE_URL is not set. Set it to a URL such as postgres://user:password@localhost/database.",
  );
}
const schema = `adjust_test_${randomBytes(8).toString("hex")}`;
const settings = {
  connectionString,
  options: `-c search_path=${schema}`,
  connectionTimeoutMillis: 10_000,
  query_timeout: 10_000,
};
const pool = new pg.Pool(settings);

// A pooler either rejects the option that sets `search_path`, with a protocol violation, or ignores it.
const PROTOCOL_VIOLATION = "08P01";
const ADVICE =
  "Connect without a pooler, and remove `options` from DATABASE_URL.";
const shown = await pool.query("SHOW search_path").catch((cause) => {
  throw cause.code === PROTOCOL_VIOLATION
    ? new Error(`${cause.message}. ${ADVICE}`, { cause })
    : cause;
});
if (shown.rows[0].search_path !== schema) {
  await pool.end();
  throw new Error(`search_path was ignored. ${ADVICE}`);
}

before(() => pool.query(`CREATE SCHEMA ${schema}; ${SCHEMA}`));

// Each test starts with a balance of 100.
beforeEach(() =>
  pool.query(`
    DELETE FROM ${schema}.operations; DELETE FROM ${schema}.leases; DELETE FROM ${schema}.accounts;
    INSERT INTO ${schema}.accounts (id, balance) VALUES ('shop', 100), ('other', 100)`),
);

after(() =>
  pool
    .query(`DROP SCHEMA IF EXISTS ${schema} CASCADE`)
    .finally(() => pool.end()),
);

const CHARGE = { account: "shop", id: "charge-1", amount: -5 };
const REFUND = { account: "shop", id: "refund-7", amount: 20 };

/** @type {(balance: number, amount: number) => number} */
const add = (balance, amount) => balance + amount;
/** @type {(db: Database, operation: Operation) => Promise<string>} */
const addWithLease = (db, operation) => adjustWithLease(db, operation, add);

const balance = async () =>
  Number(
    (await pool.query("SELECT balance FROM accounts WHERE id = 'shop'")).rows[0]
      .balance,
  );
/** Moves the deadline into the past, so that no test has to wait for a TTL. */
const expireLease = () =>
  pool.query("UPDATE leases SET until = now() - interval '1 second'");

/**
 * @param {() => Promise<boolean>} condition
 * @param {string} message The failure, if the condition doesn't hold within five seconds.
 */
async function until(condition, message) {
  const deadline = Date.now() + 5000;
  while (!(await condition())) assert.ok(Date.now() < deadline, message);
}

/** @param {unknown} error */
function asRetry(error) {
  if (error instanceof LeaseError) return "retry";
  throw error;
}

/** Text that identifies each step's SQL statement. */
const STEPS = {
  acquire: "INSERT INTO leases",
  claim: "claimed = true",
  read: "SELECT balance",
  write: "SET balance",
};

/**
 * Starts `adjustWithLease` and pauses it after one step, as a garbage collection might.
 * Returns a function that resumes the call and returns its outcome.
 * @param {string} step
 * @param {Operation} operation
 */
async function pauseAfter(step, operation) {
  const events = new EventEmitter();
  /** @type {Database} */
  const db = {
    async query(text, values) {
      const result = await pool.query(text, values);
      if (text.includes(step)) {
        events.emit("paused");
        await once(events, "resume");
      }
      return result;
    },
  };
  const outcome = addWithLease(db, operation).catch(asRetry);
  await Promise.race([once(events, "paused"), outcome]);
  return () => {
    events.emit("resume");
    return outcome;
  };
}

/**
 * Runs `call` on its own connection, and cuts that connection after the write commits, with the reply unread.
 * @param {(db: Database) => Promise<string>} call
 */
async function dropReply(call) {
  const client = new pg.Client(settings);
  // A lost connection also rejects the query, which is where the caller sees it.
  client.on("error", () => {});
  await client.connect();
  const socket = client.connection.stream;
  try {
    return await call({
      async query(text, values) {
        if (!text.includes(STEPS.write)) return client.query(text, values);
        socket.pause();
        const reply = client.query(text, values);
        const committed = until(
          async () => (await balance()) !== 100,
          "the write never committed",
        );
        // Cut the connection even if the write failed, or the caller's next statement would wait behind this one.
        const [result] = await Promise.all([
          reply,
          committed.finally(() => socket.destroy()),
        ]);
        return result;
      },
    });
  } finally {
    socket.destroy();
  }
}

test("token: a paused holder can't overwrite the next holder's write", async () => {
  const resumeA = await pauseAfter(STEPS.read, CHARGE);
  await expireLease();
  assert.equal(await addWithLease(pool, REFUND), "applied");

  // A read 100, so it now sends 95.
  const outcomeA = await resumeA();
  assert.equal(await balance(), 120);
  assert.equal(outcomeA, "retry");
  assert.equal(await addWithLease(pool, CHARGE), "applied");
  assert.equal(await balance(), 115);
});

test("row lock: a write waits for an uncommitted change, and is then fenced by it", async () => {
  const resumeA = await pauseAfter(STEPS.read, CHARGE);
  const other = await pool.connect();
  try {
    await other.query("BEGIN");
    await adjust(other, REFUND);
    const outcomeA = resumeA();
    const blocked =
      "SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))";
    const waiting = until(
      async () => (await other.query(blocked)).rowCount !== 0,
      "A never waited",
    );
    await Promise.all([outcomeA, waiting.then(() => other.query("COMMIT"))]);
  } finally {
    other.release(true);
  }
  assert.equal(await balance(), 120);
});

test("a charge that another attempt has made is a duplicate, and isn't computed again", async () => {
  const charge = { ...CHARGE, amount: -60 };
  /** @type {Database} */
  const slow = {
    async query(text, values) {
      if (text.includes(STEPS.read)) await adjust(pool, charge);
      return pool.query(text, values);
    },
  };
  assert.equal(
    await adjustWithLease(slow, charge, () => assert.fail("computed again")),
    "duplicate",
  );
  assert.equal(await balance(), 40);
});

test("a transfer that was rejected stays rejected after a deposit", async () => {
  const payment = { from: "shop", to: "other", id: "payment-1", amount: 120 };
  assert.equal(await transfer(pool, payment), "rejected");
  await adjust(pool, REFUND);
  assert.equal(await transfer(pool, payment), "rejected");
  assert.equal(
    await transfer(pool, { ...payment, id: "payment-2" }),
    "applied",
  );
  assert.equal(await balance(), 0);
});

test("claim: a paused holder can't write between the next holder's read and write", async () => {
  const resumeA = await pauseAfter(STEPS.read, CHARGE);
  await expireLease();
  const resumeB = await pauseAfter(STEPS.read, REFUND);

  // Both have read 100. If A's write got in now, B's would erase it.
  const outcomes = [await resumeA(), await resumeB()];
  await addWithLease(pool, CHARGE);
  assert.equal(await balance(), 115);
  assert.deepEqual(outcomes, ["retry", "applied"]);
});

for (const [nameA, stepA] of Object.entries(STEPS)) {
  for (const [nameB, stepB] of Object.entries(STEPS)) {
    test(`no update is lost if A pauses after its ${nameA}, and B after its ${nameB}`, async () => {
      const resumeA = await pauseAfter(stepA, CHARGE);
      await expireLease();
      const resumeB = await pauseAfter(stepB, REFUND);
      const [outcomeA, outcomeB] = [await resumeA(), await resumeB()];
      if (outcomeA === "retry") await addWithLease(pool, CHARGE);
      assert.equal(outcomeB, "applied");
      assert.equal(await balance(), 115);
    });
  }
}

test("release: a paused holder can't release the next holder's lease", async () => {
  const resumeA = await pauseAfter(STEPS.read, CHARGE);
  await expireLease();
  const resumeB = await pauseAfter(STEPS.read, REFUND);
  await resumeA();
  await assert.rejects(addWithLease(pool, CHARGE), /is held/);
  await resumeB();
});

test("mixing: a paused holder can't overwrite a change by adjust", async () => {
  const resumeA = await pauseAfter(STEPS.read, CHARGE);
  assert.equal(await adjust(pool, REFUND), "applied");
  if ((await resumeA()) === "retry") await addWithLease(pool, CHARGE);
  assert.equal(await balance(), 115);
});

test("adjust loses no update among concurrent callers", async () => {
  await Promise.all(
    Array.from({ length: 50 }, (_, n) =>
      adjust(pool, { ...REFUND, id: `refund-${n}` }),
    ),
  );
  assert.equal(await balance(), 100 + 50 * 20);
});

for (const [name, change] of Object.entries({
  adjust,
  adjustWithLease: addWithLease,
})) {
  test(`key: ${name} pays once if it is retried after a lost reply`, async () => {
    await assert.rejects(
      dropReply((db) => change(db, REFUND)),
      /Connection terminated/,
    );
    // The caller saw an error, although the refund was made. A release was lost with the connection too.
    assert.equal(await balance(), 120);
    await expireLease();

    const outcome = await change(pool, REFUND);
    assert.equal(await balance(), 120);
    assert.equal(outcome, "duplicate");
  });

  test(`${name} applies one of many concurrent duplicates`, async () => {
    const outcomes = await Promise.all(
      Array.from({ length: 20 }, () => change(pool, REFUND).catch(asRetry)),
    );
    assert.equal(outcomes.filter((outcome) => outcome === "applied").length, 1);
    assert.equal(await balance(), 120);
  });

  test(`${name} rejects a key that is reused with other arguments`, async () => {
    await change(pool, REFUND);
    await assert.rejects(
      change(pool, { ...REFUND, amount: 25 }),
      /already used/,
    );
    await assert.rejects(
      change(pool, { ...REFUND, account: "other" }),
      /already used/,
    );
    assert.equal(
      (await pool.query("SELECT sum(balance) FROM accounts")).rows[0].sum,
      "220",
    );
  });

  test(`${name} writes nothing for a bad argument or an unknown account`, async () => {
    const badValues = {
      account: [undefined, "", 7],
      id: [undefined, "", 7],
      amount: [undefined, "20", 0.5, NaN],
    };
    for (const [field, values] of Object.entries(badValues)) {
      for (const value of values)
        await assert.rejects(
          change(pool, { ...REFUND, [field]: value }),
          TypeError,
        );
    }
    await assert.rejects(
      change(pool, { ...REFUND, account: "missing" }),
      /doesn't exist/,
    );
    assert.equal(
      (
        await pool.query(
          "SELECT account FROM operations UNION SELECT account FROM leases",
        )
      ).rowCount,
      0,
    );
    assert.equal(await balance(), 100);
  });
}

test("a failed compute stores no key and releases the lease, and a duplicate skips compute", async () => {
  const reject = () => Promise.reject(new Error("compute failed"));
  const addHalfACent = () => 100.5;
  await assert.rejects(adjustWithLease(pool, CHARGE, reject), /compute failed/);
  await assert.rejects(adjustWithLease(pool, CHARGE, addHalfACent), TypeError);
  assert.equal(await addWithLease(pool, CHARGE), "applied");
  assert.equal(await adjustWithLease(pool, CHARGE, reject), "duplicate");
  assert.equal(await balance(), 95);
});
