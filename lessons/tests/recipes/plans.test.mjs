// The search lets a statement stall, or find its rows in another order. PostgreSQL can do each of those.

import assert from "node:assert/strict";
import { test } from "node:test";

import { untilDoneOrBlocked } from "./harness/schedules.mjs";
import { startDatabase, transaction } from "./harness/sql.mjs";

// The index on `stall` is the oldest, so a row enters it after the check for a conflict, and before the others.
const { pool } = await startDatabase(`
  CREATE FUNCTION stall(stalls boolean) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS $$
    BEGIN IF stalls THEN PERFORM pg_advisory_xact_lock(1); END IF; RETURN stalls; END $$;
  CREATE TABLE seats (id integer PRIMARY KEY, taken boolean);
  INSERT INTO seats VALUES (1, false), (2, false);
  CREATE TABLE jobs AS TABLE seats;
  CREATE TABLE events (id serial PRIMARY KEY, late boolean);
  CREATE TABLE users (id text, email text, late boolean);
  CREATE INDEX ON users (stall(late));
  ALTER TABLE users ADD PRIMARY KEY (id), ADD UNIQUE (email);
  ALTER FUNCTION stall VOLATILE`);

const ids = async (text) => (await pool.query(text)).rows.map((row) => row.id);

/** Runs `meanwhile` while `statement` waits in `stall`. Returns the former's result, and the latter's error code. */
async function during(statement, meanwhile) {
  let ending;
  const result = await transaction(pool, async (gate) => {
    await gate.query("SELECT pg_advisory_xact_lock(1)");
    ending = pool.query(statement).then(
      () => undefined,
      (error) => error.code,
    );
    await untilDoneOrBlocked({ db: pool }, ending);
    return meanwhile();
  });
  return [result, await ending];
}

test("a statement has locked its first row before it reaches its second", async () => {
  const free = () => ids("SELECT id FROM seats FOR UPDATE SKIP LOCKED");
  assert.deepEqual(await during("UPDATE seats SET taken = stall(id = 2)", free), [[2], undefined]);
});

test("one INSERT can commit after another that has a higher serial number", async () => {
  const append = () => pool.query("INSERT INTO events DEFAULT VALUES").then(() => ids("SELECT id FROM events"));
  assert.deepEqual(await during("INSERT INTO events (late) VALUES (stall(true))", append), [[2], undefined]);
});

test("an upsert that has found no conflict on its target can still fail on another index", async () => {
  const upsert = (late) =>
    `INSERT INTO users VALUES ('ada', 'ada@example.com', ${late}) ON CONFLICT (email) DO NOTHING`;
  assert.deepEqual(await during(upsert(true), () => ids(`${upsert(false)} RETURNING id`)), [["ada"], "23505"]);
});

test("without ORDER BY, an update can change which row comes first", async () => {
  assert.deepEqual(await ids("SELECT id FROM jobs"), [1, 2]);
  await pool.query("UPDATE jobs SET taken = true WHERE id = 1");
  assert.deepEqual(await ids("SELECT id FROM jobs"), [2, 1]);
});
