// A program of one's own, which knows nothing but the API: the log names it, its calls can be
// lost, and what it is told is enough to get it right.

import assert from "node:assert/strict";
import { test } from "node:test";

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { assertProblem, Lab, serverForTests } from "./support.mjs";

const holder = serverForTests();
const lab = (body) => Lab.create(holder.server, body);

const at = (log, node) => log.filter((event) => event.node === node);

test("the log names whoever calls", async () => {
  const one = await lab();
  await one.acquire({ holder: "A" });
  await one.ask("resources/ledger/claim", { lease: "orders", token: 1 });
  await one.ask("resources/ledger/write", { lease: "orders", token: 1, key: "k", value: 1 });
  await one.ask("resources/ledger/read", { key: "k" }, { "fencepost-from": "auditor" });
  await one.ask("leases/orders/release", { token: 1 });
  const log = await one.log();
  const callers = (node) => at(log, node).map((event) => `${event.request?.split(".")[0]} ${event.kind}`);
  assert.deepEqual(callers("resource/ledger"), ["A claimed", "A write_applied", "auditor value_read"]);
  assert.deepEqual(callers("lease/orders"), ["A lease_granted", "A lease_released"]);
});

test("a claim for a grant that never was counts, and is told", async () => {
  const one = await lab();
  await one.acquire({ holder: "A" });
  const misspelt = await one.ask("resources/ledger/claim", { lease: "order", token: 1 });
  assert.equal(misspelt.outcome, "claimed");
  assert.match(misspelt.detail, /no lease with this name has a record of token 1/);
  const made_up = await one.ask("resources/ledger/claim", { lease: "orders", token: 7 });
  assert.match(made_up.detail, /can lock out a holder/);
  const claims = at(await one.log(), "resource/ledger");
  assert.deepEqual(claims.map((event) => event.is_unknown), [true, true]);
  assert.equal((await one.inspect()).objects.length, 2, "asking makes no lease");
});

test("calls get lost, doubled and late, and nobody can tell what became of a lost one", async () => {
  const one = await lab();
  const write = (value, more) => ({ lease: "orders", token: 1, key: "k", value, ...more });
  const send = (body) => one.call("POST", "/resources/ledger/write", body);
  const fault = (more) => one.control("resource/ledger", "fault", { message: "write", times: 1, ...more });
  await one.acquire({ holder: "A" });
  await one.ask("resources/ledger/claim", { lease: "orders", token: 1 });

  await fault({ action: "drop" });
  const lost = assertProblem(await send(write(1, { write_id: "w1" })), 503, /may or may not have taken effect/);
  await fault({ action: "drop", reply: true });
  assert.deepEqual(assertProblem(await send(write(2, { write_id: "w2" })), 503), lost);
  assert.equal((await send(write(1, { write_id: "w1" }))).body.outcome, "applied");
  assert.equal((await send(write(2, { write_id: "w2" }))).body.outcome, "duplicate");

  await fault({ action: "duplicate", from: "A" });
  assert.deepEqual((await send(write(3))).body, { outcome: "applied", version: 3 });
  assert.equal((await one.ask("resources/ledger/read", { key: "k" })).version, 4, "it was written twice");
  await fault({ action: "delay", delay_ms: 50 });
  assert.equal((await send(write(5))).body.outcome, "applied");

  const disturbed = at(await one.log(), "resource/ledger").filter((event) => event.kind === "call_disturbed");
  const told = disturbed.map(({ how, is_reply }) => `${how}${is_reply ? " reply" : ""}`);
  assert.deepEqual(told, ["lost", "lost reply", "doubled", "delayed"]);
});

test("a directed case: the write is stored, its answer lost, and somebody else takes over", async () => {
  const one = await lab();
  await one.acquire({ holder: "A" });
  await one.ask("resources/ledger/claim", { lease: "orders", token: 1 });
  const then = [{ message: "write", reply: true, action: "drop", times: 1, then: "takeover" }];
  await one.control("resource/ledger", "faults", then);
  const write = { lease: "orders", token: 1, key: "k", value: 8, write_id: "A-1" };
  assertProblem(await one.call("POST", "/resources/ledger/write", write), 503);
  assert.equal((await one.acquire({ holder: "B" })).token, 2);
  await one.ask("resources/ledger/claim", { lease: "orders", token: 2 });
  assert.equal((await one.ask("resources/ledger/write", write)).outcome, "duplicate");
  const without = await one.ask("resources/ledger/write", { ...write, write_id: undefined });
  assert.equal(without.outcome, "fenced");
  assert.match(without.detail, /an earlier attempt may have/);
});

test("the same, and somebody else has been there before the caller hears anything", async () => {
  const one = await lab();
  await one.acquire({ holder: "A" });
  await one.ask("resources/ledger/claim", { lease: "orders", token: 1 });
  const then = [{ message: "write", reply: true, action: "drop", times: 1, then: "another_holder" }];
  await one.control("resource/ledger", "faults", then);
  const write = { lease: "orders", token: 1, key: "k", value: 8 };
  assertProblem(await one.call("POST", "/resources/ledger/write", write), 503);
  assert.equal((await one.ask("resources/ledger/write", write)).outcome, "fenced");
  assert.equal((await one.acquire({ holder: "A" })).token, 3, "the lease is free again");
});

test("a crash waits for the call and the caller that it is meant for", async () => {
  const one = await lab();
  await one.control("lease/orders", "crash", { at: "after_persist", message: "release", from: "A" });
  await one.acquire({ holder: "A" });
  assertProblem(await one.call("POST", "/leases/orders/release", { token: 1 }), 503, /crashed/);
  assert.equal((await one.ask("leases/orders/release", { token: 1 })).outcome, "released");
  const nothing = { at: "after_persist", message: "write" };
  assertProblem(await one.call("POST", "/objects/lease/orders/crash", nothing), 400, /that this object receives/);
});

test("bodies are read as people's tools send them", async () => {
  const one = await lab();
  const post = async (body, type) => {
    const headers = type === undefined ? {} : { "content-type": type };
    const answer = await holder.server.fetch(`${one.path}/leases/orders/acquire`, { method: "POST", headers, body });
    return { status: answer.status, headers: answer.headers, body: await answer.json() };
  };
  const json = '{"holder":"A","ttl_ms":60000}';
  assert.equal((await post(json, "application/x-www-form-urlencoded")).body.outcome, "granted");
  assert.equal((await post(new TextEncoder().encode(`\ufeff${json}\r\n`))).body.outcome, "refused");
  assertProblem(await post(Buffer.from(`\ufeff${json}`, "utf16le")), 400, /UTF-16/);
  assertProblem(await post('{"holder":"A","ttl_ms":"60000"}'), 400, /`ttl_ms` is "60000"/);
});

const PROGRAM = fileURLToPath(new URL("../../frontend/src/pages/labs/round.mjs", import.meta.url));
const ROUNDS = 100;

/** Numbers from a seed, so that a failure can be had again (a linear congruence). */
function draw(seed) {
  let state = seed;
  return (end) => (state = (state * 48_271) % 2_147_483_647) % end;
}

test("the program that the page gives: two of them, faults all the time, and the counter is right", async () => {
  const one = await lab();
  const url = holder.server.url + one.path;
  const program = (NAME) =>
    promisify(execFile)(process.execPath, [PROGRAM], { env: { LAB: url, NAME, ROUNDS: String(ROUNDS) } });
  let isOver = false;
  const working = Promise.all(["host-1", "host-2"].map(program)).finally(() => (isOver = true));
  const below = draw(7);
  const calls = { "resource/ledger": ["claim", "read", "write"], "lease/job": ["acquire", "release"] };
  let n_faults = 0;
  while (!isOver) {
    const [object, messages] = Object.entries(calls)[below(2)];
    const message = messages[below(messages.length)];
    const reply = below(2) === 1;
    const [action, more] = [["drop", {}], ["delay", { delay_ms: below(20) }], ["duplicate", {}]][below(reply ? 2 : 3)];
    const then = object === "resource/ledger" && action === "drop" && below(3) === 0 ? { then: "takeover" } : {};
    await one.control(object, "faults", [{ message, reply, action, times: 1, ...more, ...then }]);
    n_faults += 1;
  }
  await working;
  // The last one may still wait for a call.
  await one.control("resource/ledger", "faults", []);
  assert.ok(n_faults > 10, `${n_faults} faults`);
  assert.equal((await one.ask("resources/ledger/read", { key: "counter" })).value, 2 * ROUNDS);
});
