// Runs the functions that the one-hour path shows beside its diagrams, under each lesson's fault.
// The lock service and the ledger are in-memory versions of the lessons' pseudocode.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { test } from "node:test";
import { compileFunction } from "node:vm";

/** The code of a lesson's `## code ID` section, or the function of the model that it names. */
function listing(slug, id) {
  const read = (path) => readFileSync(new URL(`../../lessons/course/${slug}/${path}`, import.meta.url), "utf8");
  const section = new RegExp(`^## code ${id}: .*\\n(?:model (\\S+)|\`\`\`js.*\\n([^]*?)^\`\`\`)`, "m");
  const [, model, code] = section.exec(read("text.md"));
  return code ?? stripTypeScriptTypes(/^async function[^]*?^}/m.exec(read(`models/${model}`))[0]);
}

const compile = (code, scope) => compileFunction(`return ${code}`, Object.keys(scope))(...Object.values(scope));

/** A lock whose previous grant has always expired, and a ledger with $100. */
function services() {
  const [keys, state] = [new Map(), { token: 0, highest: 0, balance: 100 }];
  const fence = (token) => {
    if (token < state.highest) throw new Error("fenced");
    state.highest = token;
  };
  const ledger = {
    claim: fence,
    read: () => ({ value: state.balance }),
    write(_, balance, { token = state.highest, key, operation } = {}) {
      if (key && keys.get(key) === operation) return;
      fence(token);
      keys.set(key, operation);
      state.balance = balance;
    },
  };
  return { state, ledger, lock: { acquire: () => ++state.token, release() {} }, TTL: 2000, ROW: "balance" };
}

/** Starts `adjust`, and resolves once it is about to write. The result resumes it. */
async function pausedBeforeWrite(code, scope, amount) {
  const [paused, resumed] = [Promise.withResolvers(), Promise.withResolvers()];
  const write = async (...args) => {
    paused.resolve();
    await resumed.promise;
    scope.ledger.write(...args);
  };
  const call = compile(code, { ...scope, ledger: { ...scope.ledger, write } })(amount);
  await paused.promise;
  return () => {
    resumed.resolve();
    return call.then(
      () => "applied",
      (error) => error.message,
    );
  };
}

for (const [id, outcome, balance] of [
  ["plain", "applied", 95],
  ["fenced", "fenced", 120],
]) {
  test(`a paused holder's write is ${outcome} with the ${id} function`, async () => {
    const [code, scope] = [listing("the-paused-holder", id), services()];
    const resume = await pausedBeforeWrite(code, scope, -5);
    await compile(code, scope)(20);
    assert.deepEqual([await resume(), scope.state.balance], [outcome, balance]);
  });
}

for (const [id, outcome] of [
  ["fenced", "applied"],
  ["claiming", "fenced"],
]) {
  test(`a write between the new holder's read and write is ${outcome} with the ${id} function`, async () => {
    const [code, scope] = [listing("before-the-first-write", id), services()];
    const resumeA = await pausedBeforeWrite(code, scope, -60);
    const resumeB = await pausedBeforeWrite(code, scope, -30);
    assert.deepEqual([await resumeA(), await resumeB(), scope.state.balance], [outcome, "applied", 70]);
  });
}

test("the compare-and-swap function throws after a rejection, and its next run rereads", async () => {
  const stored = { value: 100, version: 1 };
  const row = {
    read: () => ({ ...stored }),
    write(_, value, { version }) {
      if (version !== stored.version) throw new Error("changed");
      Object.assign(stored, { value, version: version + 1 });
    },
  };
  const adjust = compile(listing("before-the-first-write", "swapping"), { row });
  await Promise.all([adjust(-60), assert.rejects(adjust(-30), /changed/)]);
  await adjust(-30);
  assert.equal(stored.value, 10);
});

for (const [id, args, balance] of [
  ["claiming", [20], 140],
  ["keyed", ["refund-7", 20], 120],
]) {
  test(`a job that runs twice leaves $${balance} with the ${id} function`, async () => {
    const scope = services();
    const adjust = compile(listing("lost-replies", id), scope);
    await adjust(...args);
    await adjust(...args);
    assert.equal(scope.state.balance, balance);
  });
}

/** A Durable Object's context, whose storage holds $100. */
function storage() {
  const stored = new Map([["balance", 100]]);
  const kv = { get: (key) => stored.get(key), put: (key, value) => stored.set(key, value) };
  return { ctx: { storage: { kv } }, stored };
}

const keyedAccount = () => ({ ...compile(`{ ${listing("lost-replies", "account-keys")} }`, {}), ...storage() });

test("without a lock, concurrent operations both count, and only a key stops a retry", async () => {
  const scope = { ACCOUNTS: { getByName: () => plain }, DurableObject: Object };
  const [Account, unlocked] = compile(
    `(() => { ${listing("lost-replies", "unlocked")} return [Account, adjust]; })()`,
    scope,
  );
  const [plain, keyed] = [Object.assign(new Account(), storage()), keyedAccount()];
  const finished = compile(listing("lost-replies", "finished"), { ACCOUNTS: { getByName: () => keyed } });
  await Promise.all([
    unlocked(-5),
    unlocked(20),
    unlocked(20),
    finished("a", -5),
    finished("b", 20),
    finished("b", 20),
  ]);
  assert.deepEqual([plain.stored.get("balance"), keyed.stored.get("balance")], [135, 115]);
  await assert.rejects(finished("b", 30), /key reused/);
});

test("the plain transfer leaves money missing if Bob's account is down", async () => {
  const [alice, bob] = [keyedAccount(), { add: () => Promise.reject(new Error("down")) }];
  const transfer = compile(listing("two-accounts-one-decision", "transfer"), { alice, bob });
  await assert.rejects(transfer("transfer-1", 30), /down/);
  assert.equal(alice.stored.get("balance"), 70);
});

for (const [id, balance] of [
  ["racing", 95],
  ["atomic", 120],
]) {
  test(`a slow audit call leaves $${balance} in the ${id} ledger`, async () => {
    const audited = Promise.withResolvers();
    const { ctx, stored } = storage();
    const env = { AUDIT: { record: (value) => value === 95 && audited.promise } };
    const ledger = { ...compile(`{ ${listing("half-a-step", id)} }`, {}), ctx, env };
    const slow = ledger.write(2, 95);
    await ledger.write(3, 120);
    audited.resolve();
    await slow;
    assert.equal(stored.get("value"), balance);
  });
}

for (const [id, n_payments] of [
  ["random", 3],
  ["named", 0],
  ["numbered", 1],
]) {
  test(`an abort and a lost reply leave ${n_payments} payments under ${id} IDs`, async () => {
    const decisions = new Map();
    let n_calls = 0;
    const transfer = async (key) => {
      if (!decisions.has(key)) decisions.set(key, decisions.size === 0 ? "aborted" : "committed");
      n_calls += 1;
      if (n_calls === 2) throw new Error("timeout");
      return decisions.get(key);
    };
    const pay = compile(listing("a-transfer-under-a-lease", id), { transfer, randomId: Symbol, backOff() {} });
    for (let run = 0; run < 4; run += 1) await pay("dec20").catch((error) => assert.equal(error.message, "timeout"));
    assert.equal([...decisions.values()].filter((decision) => decision === "committed").length, n_payments);
  });
}
