// Runs the downloadable `adjust.test.mjs` as a reader does, and again with each safeguard removed.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";

import pg from "pg";

import { SCHEMA, adjust, adjustWithLease } from "../../lessons/keep/adjust.mjs";
import { startPostgres } from "./harness/postgres.mjs";

const ROOT = join(import.meta.dirname, "../..");
const SOURCE = readFileSync(join(ROOT, "lessons/keep/adjust.mjs"), "utf8");

let postgres;
before(async () => {
  postgres = await startPostgres();
  await postgres.sql`CREATE TABLE accounts AS SELECT 7 AS balance`;
});
after(() => postgres?.stop());

/** Runs `node --test` in a folder with only the two files and `pg`. */
async function runAsReader({ source = SOURCE, env = { DATABASE_URL: postgres.url }, flags = [] } = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "fencepost-keep-"));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(ROOT, "node_modules/pg"), join(cwd, "node_modules/pg"));
  copyFileSync(join(ROOT, "lessons/keep/adjust.test.mjs"), join(cwd, "adjust.test.mjs"));
  writeFileSync(join(cwd, "adjust.mjs"), source);
  const args = ["--test", "--test-reporter=tap", ...flags];
  const result = await new Promise((resolve) => {
    execFile(process.execPath, args, { cwd, env }, (error, output) => resolve({ passed: !error, output }));
  });
  rmSync(cwd, { recursive: true });

  assert.equal((await postgres.sql`SELECT FROM pg_namespace WHERE nspname LIKE 'adjust%'`).count, 0, "leftover schema");
  assert.deepEqual([...(await postgres.sql`SELECT balance FROM accounts`)], [{ balance: 7 }], "the reader's table");
  return result;
}

test("adjust.test.mjs passes outside the repository", async () => {
  const { passed, output } = await runAsReader();
  assert.ok(passed, output);
  assert.match(output, /^ok \d+ - token: /m);
});

test("adjust.test.mjs says that DATABASE_URL is missing", async () => {
  const { passed, output } = await runAsReader({ env: {} });
  assert.ok(!passed);
  assert.match(output, /DATABASE_URL is not set/);
});

test("adjust.test.mjs stops if the URL overrides its schema", async () => {
  const { passed, output } = await runAsReader({
    env: { DATABASE_URL: `${postgres.url}?options=-csearch_path=public` },
  });
  assert.ok(!passed);
  assert.match(output, /search_path was ignored/);
});

const CLAIM = "await claim(db, account, token);";
const COMPUTE = "const balance = await compute(";
/** A new key for each attempt deduplicates nothing. */
const NO_KEY = [["SELECT id, $2, $3 FROM target", "SELECT id, $2::text || random(), $3 FROM target"]];

/** Each safeguard, the edits that remove it, the test that must then fail, and the wrong balance that it reports. */
const SAFEGUARDS = [
  ["the token check", [["token = $4", "$4::bigint > 0"]], "token:", 95],
  [
    "the claim before the read",
    [
      [CLAIM, ""],
      [COMPUTE, CLAIM + COMPUTE],
    ],
    "claim:",
    120,
  ],
  ["the row lock", [["AND claimed FOR UPDATE", "AND claimed"]], "row lock:", 95],
  ["the key in adjust", NO_KEY, "key: adjust ", 140],
  ["the key in adjustWithLease", NO_KEY, "key: adjustWithLease ", 140],
  ["ending the claim in adjust", [[", claimed = false", ""]], "mixing:", 95],
];

for (const [safeguard, edits, title, balance] of SAFEGUARDS) {
  test(`without ${safeguard}, adjust.test.mjs finds a balance of ${balance}`, async () => {
    let source = SOURCE;
    for (const [text, replacement] of edits) {
      assert.ok(source.includes(text), `adjust.mjs no longer contains ${text}`);
      source = source.replaceAll(text, () => replacement);
    }
    const { passed, output } = await runAsReader({ source, flags: [`--test-name-pattern=^${title}`] });
    assert.ok(!passed);
    assert.match(output, new RegExp(`^ +actual: ${balance}$`, "m"));
  });
}

test("a duplicate waits for the standby: canceling that wait only warns, and terminating it throws", async (t) => {
  const server = await startPostgres();
  const pool = new pg.Pool({ connectionString: server.url });
  const client = new pg.Client(server.url);
  t.after(() => Promise.all([pool.end(), client.end()]).finally(() => server.stop()));
  const refund = { account: "shop", id: "refund-7", amount: 20 };
  await pool.query(`${SCHEMA} INSERT INTO accounts VALUES ('shop', 100)`);
  await adjust(pool, refund);
  await pool.query("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
  await pool.query("SELECT pg_reload_conf()");

  const cancelWait = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  const warnings = [];
  client.on("notice", ({ detail }) => warnings.push(detail));
  await client.connect();
  // The new setting takes effect asynchronously, so repeat until a call has waited.
  const deadline = Date.now() + 30_000;
  while (warnings.length === 0 && Date.now() < deadline) {
    let outcome;
    const call = adjust(client, refund).then((result) => (outcome = result));
    while (!outcome) await Promise.race([call, pool.query(cancelWait)]);
    assert.equal(outcome, "duplicate");
  }
  client.on("error", () => {});
  const terminated = assert.rejects(adjust(client, refund), /terminated/);
  const terminateWait = cancelWait.replace("cancel", "terminate");
  while ((await pool.query(terminateWait)).rowCount === 0) assert.ok(Date.now() < deadline, "no call waited");
  await terminated;
  assert.match(warnings[0], /already committed locally/);
});

test("adjust reads its argument once, so the caller can reuse the object", async () => {
  const pool = new pg.Pool({ connectionString: postgres.url, options: "-c search_path=reused" });
  try {
    await pool.query(`CREATE SCHEMA reused; ${SCHEMA}; INSERT INTO accounts (id, balance) VALUES ('shop', 100)`);
    const operation = { account: "shop", id: "first", amount: 20 };
    await adjust(pool, operation);
    operation.id = "second";
    const pending = adjustWithLease(pool, operation, (balance, amount) => balance + amount);
    operation.id = "first";
    assert.equal(await pending, "applied");
  } finally {
    await pool.end();
  }
});
