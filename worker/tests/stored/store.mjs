// Stores a small lab with something of everything, as the release that runs this keeps it.
//
// One such lab of each storage format is kept beside this file, and stored.test.mjs opens all of
// them. To keep today's: build, then
//
//   FENCEPOST_PROFILE=dev node worker/tests/stored/store.mjs worker/tests/stored/format-N
//
// Labs would be gone before anybody opens this one, and the waiter would have given up: so the
// lab may be idle for ten years, and nobody looks at the waiter's deadline.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { start } from "../../server.mjs";
import { Client, Lab, UNHURRIED, until } from "../support.mjs";
import { copyObjects } from "./copy.mjs";

const TEN_YEARS_MS = String(10 * 365 * 86_400_000);

const [, , folder] = process.argv;
assert.ok(folder, "use: store.mjs FOLDER");
const persist = mkdtempSync(join(tmpdir(), "fencepost-stored-"));
// The lab is a guest's, because it is created without the code.
const guests = { ACCESS_CODE: "correct-horse", GUEST_BUDGET: "10000" };
const server = await start({ vars: { LAB_IDLE_MS: TEN_YEARS_MS, LAB_REQUESTS_PER_HOUR: "10000", ...guests }, persist });
const lab = await Lab.create(server);

// A lease that B waits for, and a fence that has seen its token.
await lab.rules("lease/orders", { check_waiter_deadline: false });
const granted = await lab.acquire({ holder: "A", nonce: "a1", request_id: "first", ttl_ms: 60_000 });
const client = new Client("B");
const waiting = { holder: "B", ttl_ms: 3_600_000, request_id: "second", wait_ms: 600_000 };
const asked = client.header("lease/orders", "acquire");
lab.call("POST", "/leases/orders/acquire", { ...waiting }, asked.headers).catch(() => {});
await until(async () => (await lab.inspect("leases/orders")).record.lease.waiters.length === 1, "B to wait");
const { token } = granted;
await lab.ask("resources/ledger/claim", { lease: "orders", token });
await lab.ask("resources/ledger/write", { lease: "orders", token, key: "balance", value: 120, write_id: "w1" });

// The paper's own rules, and a clock that is wrong.
await lab.control("lease/published", "rules", { preset: "published" });
await lab.control("lease/published", "clock", { offset_ms: -5_000 });
await lab.acquire({ holder: "A", ttl_ms: 3_600_000 }, "published");
await lab.ask("shards/eu/apply", { op_id: "o1", op: { type: "add", key: "n", amount: 5 } });

// A transfer that has ended; one in doubt, since its coordinator is down behind its decision;
// and one whose question to an account is held back.
for (const account of ["a", "b", "c"]) await lab.ask(`accounts/${account}/open`, { balance: 100 });
const legs = (from, to, amount) => [{ account: from, delta: -amount }, { account: to, delta: amount }];
const ended = await lab.ask("transactions/ended/run", { legs: legs("a", "b", 10), ...UNHURRIED });
assert.equal(ended.outcome, "committed");
await lab.control("transaction/doubt", "crash", { at: "after_decision", stay_down: true });
const doubt = await lab.call("POST", "/transactions/doubt/run", { legs: legs("a", "b", 30), ...UNHURRIED });
assert.equal(doubt.status, 503);
await lab.control("transaction/held", "faults", [{ message: "prepare", to: "c", action: "hold" }]);
lab.call("POST", "/transactions/held/run", { legs: legs("b", "c", 5), vote_within_ms: 60_000 }).catch(() => {});
const held = async () => (await lab.call("GET", "/objects/transaction/held/outbox")).body.messages?.some((one) => one.held);
await until(held, "the question to be held");
const in_doubt = async (name) => (await lab.inspect(`accounts/${name}`)).in_doubt.length;
await until(async () => (await in_doubt("b")) === 2, "both transfers at b");

// An elector's record, as Kubernetes keeps it.
const spec = { holderIdentity: "a", leaseDurationSeconds: 15 };
await lab.ask("apiservers/kubernetes/put", { name: "jobs", version: 0, spec });

// Two Leases from the Kubernetes API: one with an owner, and one that was deleted.
const leases = "/kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases";
const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "a", uid: "1" }];
for (const metadata of [{ name: "owned", ownerReferences }, { name: "deleted" }]) {
  const created = await lab.call("POST", leases, { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec });
  assert.equal(created.status, 201, created.text);
}
assert.equal((await lab.call("DELETE", `${leases}/deleted`)).status, 200);

// A finished job with an idempotency key.
const job = { key: "jobs", n: 2, each_ms: 1, op_id: "j1" };
await until(async () => (await lab.ask("shards/eu/work", job)).outcome === "duplicate", "the job to finish");

// A write that names its operation.
const refund = { lease: "orders", token, key: "credit", value: 20, write_id: "refund-7", operation: "refund 20" };
assert.equal((await lab.ask("resources/ledger/write", refund)).outcome, "applied");

// A lease on held time, with 20 seconds left.
await lab.control("lease/nightly", "time", { at_ms: 1_000_000 });
await lab.acquire({ holder: "A", ttl_ms: 30_000 }, "nightly");
await lab.control("lease/nightly", "time", { at_ms: 1_010_000 });

// A provider on held time, with an idempotency key and an unconfirmed draft.
await lab.control("provider/stripe", "time", { at_ms: 1_000_000 });
await lab.ask("providers/stripe/call", { action: "charge", amount: 49, idempotency_key: "invoice-7" });
await lab.ask("providers/stripe/create", { action: "charge", amount: 5 });

// A draft that is processing, and a row with every type of column.
await lab.ask("providers/stripe/create", { action: "charge", amount: 7 });
await lab.ask("providers/stripe/confirm", { draft: 2, settlement: "succeeds" });
const columns = { status: "open", due_ms: 1_800_000_000_000, sent: false, owner: null };
await lab.ask("resources/invoice/modify", { change: { insert: columns } });

// A database with a committed row, an open transaction and a waiting statement, and a cache with a TTL.
const table = { name: "t", columns: [{ name: "n", type: "integer" }], primary_key: ["n"] };
const insert = (n) => ({ table: "t", action: { insert: { rows: [[["n", { literal: n }]]] } } });
await lab.ask("databases/sql/create", { schema: { tables: [table] }, inserts: [insert(1)] });
await lab.ask("databases/sql/begin", { client: "A" });
await lab.ask("databases/sql/execute", { client: "A", transaction: 1, statement: insert(2) });
await lab.ask("databases/sql/execute", { client: "B", statement: insert(2) });
await lab.control("cache/redis", "time", { at_ms: 1_000_000 });
await lab.ask("caches/redis/set", { key: "hits", value: "7", ttl_ms: 60_000 });

const log = await lab.log();
await server.stop();

copyObjects(persist, folder);
const lines = log.map((event) => JSON.stringify(event)).join(",\n");
writeFileSync(join(folder, "lab.json"), `{"lab":"${lab.id}","token":${token},"log":[\n${lines}\n]}\n`);
rmSync(persist, { recursive: true });
console.log(`${log.length} events of ${lab.id} are in ${folder}`);
process.exit(0);
