// What earlier releases have stored opens, whole, and goes on. stored/store.mjs made the labs.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { start } from "../server.mjs";
import { assertNumbered, Lab, until, untilClearOfMidnight } from "./support.mjs";

const STORED = join(dirname(fileURLToPath(import.meta.url)), "stored");
const TEN_YEARS_MS = String(10 * 365 * 86_400_000);

/** Opens a copy of a stored lab; `change` gets at the files of the copy before. */
async function open(format, visit, change = () => {}) {
  const stored = join(STORED, format);
  const { lab: id, ...then } = JSON.parse(readFileSync(join(stored, "lab.json"), "utf8"));
  const persist = mkdtempSync(join(tmpdir(), "fencepost-stored-"));
  cpSync(join(stored, "do"), join(persist, "do"), { recursive: true });
  change(join(persist, "do"));
  const server = await start({
    persist,
    vars: { LAB_IDLE_MS: TEN_YEARS_MS },
    build: process.env.FENCEPOST_BUILD,
    dist: process.env.FENCEPOST_DIST,
  });
  try {
    await visit(new Lab(server, id), then);
  } finally {
    await server.stop();
    rmSync(persist, { recursive: true });
  }
}

const formats = readdirSync(STORED).filter((name) => name.startsWith("format-"));
assert.ok(formats.length > 0);

test("a held lease of format-12 has the time that it had left", () =>
  open("format-12", async (lab) => {
    assert.equal((await lab.inspect("leases/nightly")).held_at_ms, 1_010_000);
    assert.equal((await lab.acquire({ holder: "B" }, "nightly")).outcome, "refused");
    await lab.control("lease/nightly", "time", { at_ms: 1_030_000 });
    assert.equal((await lab.acquire({ holder: "B" }, "nightly")).token, 2);
  }));

for (const format of formats) {
  test(`a lab of ${format} goes on where it was`, async () => {
    await open(format, async (lab, then) => {
      const log = await lab.log();
      assert.deepEqual(log.slice(0, then.log.length), then.log, "the log is what it was");
      const phase = async (name) => (await lab.inspect(`transactions/${name}`)).record.transaction.phase;
      const account = async (name) => (await lab.inspect(`accounts/${name}`)).record.account;

      // A's lease has run out meanwhile: B, who waited, has it, and asks for what it was told.
      const waiting = { holder: "B", ttl_ms: 3_600_000, request_id: "second", wait_ms: 600_000 };
      const granted = await lab.acquire(waiting);
      assert.deepEqual([granted.outcome, granted.token], ["granted", then.token + 1]);

      // A lease of any format can begin to hold its clock.
      assert.equal((await lab.inspect("leases/orders")).held_at_ms, null);
      await lab.control("lease/orders", "time", { at_ms: granted.expires_at_ms - 1 });

      // The fence knows the token, the value and the write.
      const write = { lease: "orders", token: then.token, key: "balance", value: 120, write_id: "w1" };
      assert.equal((await lab.ask("resources/ledger/write", write)).outcome, "duplicate");
      await lab.ask("resources/ledger/claim", { lease: "orders", token: granted.token });
      assert.equal((await lab.ask("resources/ledger/write", { ...write, write_id: "w2" })).outcome, "fenced");
      const read = await lab.ask("resources/ledger/read", { lease: "orders", token: granted.token, key: "balance" });
      assert.equal(read.value, 120);

      const repeated = { op_id: "o1", op: { type: "add", key: "n", amount: 5 } };
      assert.equal((await lab.ask("shards/eu/apply", repeated)).outcome, "duplicate");
      if (Number(format.slice("format-".length)) >= 8) {
        assert.equal((await lab.ask("resources/ledger/write", { ...write, lease: "other" })).outcome, "conflict");
        const job = { key: "jobs", n: 2, each_ms: 1, op_id: "j1" };
        assert.equal((await lab.ask("shards/eu/work", job)).outcome, "duplicate");
        const owned = await lab.inspect("kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases/owned");
        assert.equal(owned.metadata.ownerReferences[0].name, "a");
      }
      if (Number(format.slice("format-".length)) >= 10) {
        const refund = { ...write, key: "credit", value: 40, write_id: "refund-7", operation: "refund 20" };
        assert.equal((await lab.ask("resources/ledger/write", refund)).outcome, "duplicate");
      }
      if (Number(format.slice("format-".length)) >= 15) {
        const charge = { action: "charge", amount: 49, idempotency_key: "invoice-7" };
        assert.equal((await lab.ask("providers/stripe/call", charge)).outcome, "duplicate");
        assert.equal((await lab.ask("providers/stripe/confirm", { draft: 1 })).count, 2);
      }
      if (Number(format.slice("format-".length)) >= 16) {
        const columns = { status: "open", due_ms: 1_800_000_000_000, sent: false, owner: null };
        assert.deepEqual((await lab.ask("resources/invoice/select", {})).columns, columns);
        assert.equal((await lab.ask("providers/stripe/retrieve", { draft: 2 })).status, "processing");
        await lab.control("provider/stripe", "time", { at_ms: 1_600_000 });
        assert.equal((await lab.ask("providers/stripe/retrieve", { draft: 2 })).status, "succeeded");
      }
      if (Number(format.slice("format-".length)) >= 17) {
        const insert = (n) => ({ table: "t", action: { insert: { rows: [[["n", { literal: n }]]] } } });
        const execute = (n) => lab.ask("databases/sql/execute", { client: "B", statement: insert(n) });
        assert.deepEqual(await execute(2), { outcome: "waiting", blocker: "A" });
        assert.equal((await lab.ask("databases/sql/commit", { client: "A", transaction: 1 })).outcome, "applied");
        for (const n of [2, 1]) assert.equal((await execute(n)).error.code, "23505");
        assert.equal((await lab.ask("caches/redis/incr", { key: "hits" })).value, "8");
        await lab.control("cache/redis", "time", { at_ms: 1_060_000 });
        assert.equal((await lab.ask("caches/redis/get", { key: "hits" })).value, null);
      }
      assert.deepEqual(await lab.ask("resources/ledger/select", {}), { outcome: "selected", columns: null });
      const { rules, clock_offset_ms } = await lab.inspect("leases/published");
      assert.deepEqual([rules.fifo_queue, rules.keep_token, clock_offset_ms], [false, true, -5_000]);

      // The transfer in doubt ends as its coordinator had decided, and the one whose question
      // was held back ends too: its votes are overdue.
      await lab.control("transaction/doubt", "restart");
      await until(async () => (await phase("doubt")) === "done_commit", "the transfer in doubt to commit");
      await until(async () => (await phase("held")) === "done_abort", "the transfer without a vote to abort");
      const balances = (await Promise.all(["a", "b", "c"].map(account))).map(({ balance }) => balance);
      assert.deepEqual(balances, [60, 140, 100]);

      const now = await lab.log();
      assertNumbered(now);
      assert.ok(now.length > log.length, "the log goes on");
    });
  });
}

test("a table or a column that an object was stored without is added", async () => {
  const strip = (folder) => {
    for (const [kind, change] of [
      ["Account", "ALTER TABLE holds DROP COLUMN reason"],
      ["LeaseAuthority", "DROP TABLE replies"],
    ]) {
      const files = readdirSync(join(folder, `fencepost-${kind}`)).filter((name) => /^[0-9a-f]{64}/.test(name));
      for (const file of files) {
        const database = new DatabaseSync(join(folder, `fencepost-${kind}`, file));
        database.exec(change);
        database.close();
      }
    }
  };
  await open(
    formats[0],
    async (lab, { token }) => {
      assert.equal((await lab.inspect("accounts/a")).record.account.balance, 90);
      await lab.control("transaction/doubt", "restart");
      await until(async () => (await lab.inspect("accounts/a")).record.account.balance === 60, "the transfer in doubt");
      const held = await lab.acquire({ holder: "C", ttl_ms: 1_000, request_id: "third" });
      assert.equal(held.outcome, "refused", "B has it");
      const released = await lab.ask("leases/orders/release", { token: token + 1 });
      assert.equal(released.outcome, "released");
      const again = { holder: "C", ttl_ms: 1_000, request_id: "fourth" };
      assert.equal((await lab.acquire(again)).token, (await lab.acquire(again)).token, "what it remembers is stored");
    },
    strip,
  );
});

test("what a copy has used today is counted on after a release that counts more", async () => {
  await untilClearOfMidnight();
  const persist = mkdtempSync(join(tmpdir(), "fencepost-stored-"));
  const server = await start({ persist, build: process.env.FENCEPOST_BUILD, dist: process.env.FENCEPOST_DIST });
  const today = async () => (await server.fetch("/api/usage")).json();
  const useSome = async () => {
    const lab = await Lab.create(server);
    await lab.acquire({ holder: "A" });
    const { requests } = await today();
    await lab.call("DELETE", "");
    await until(async () => (await today()).requests > requests, "the lab to be counted");
  };
  try {
    await useSome();
    const before = await today();
    await server.stop();
    const folder = join(persist, "d1");
    const files = readdirSync(folder, { recursive: true }).filter((name) => /[0-9a-f]{64}\.sqlite$/.test(name));
    for (const file of files) {
      const database = new DatabaseSync(join(folder, file));
      database.exec("ALTER TABLE usage DROP COLUMN awake_ms");
      database.close();
    }
    await server.restart();
    assert.deepEqual([(await today()).requests, (await today()).awake_ms], [before.requests, 0]);
    await useSome();
    assert.ok((await today()).awake_ms > 0);
  } finally {
    await server.stop();
    rmSync(persist, { recursive: true });
  }
});
