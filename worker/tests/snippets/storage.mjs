// The cases for the outbox, bucket and shard snippets. `../snippets.test.mjs` describes the fields.

import assert from "node:assert/strict";

import { until } from "../support.mjs";
import { BAD_INTEGERS, BAD_STRINGS, NON_STRINGS, vary } from "./arguments.mjs";
import { badWrites, write } from "./leases.mjs";
import { RATE_LIMITED, Snippet, UNREACHABLE } from "./runtime.mjs";

const auditIds = (ledger) => new Set(ledger.sent.map(([, id]) => id));
const outbox = async (ledger) => Object.keys(await ledger.state()).filter((key) => key.startsWith("outbox:"));

export const AtomicWrite = {
  with: "Outbox",
  rows: { mark: 1 },
  failure: {
    title: "a slow audit call can't reorder two writes",
    async run(ledger) {
      const resume = await ledger.pause(...write(1, 95));
      await ledger.seed({ mark: 2 });
      await ledger.call(...write(2, 120));
      await resume();
      return ledger.get("value:balance");
    },
    broken: "95",
    fixed: "120",
  },
  invalid: badWrites(),
  retry: { calls: [write(1, 120), write(0, 95), write(2, 95)], results: ["applied", "fenced", "fenced"] },
  crash: {
    call: write(1, 120),
    async recover(ledger) {
      await ledger.drainAlarms();
      const { "value:balance": balance } = await ledger.state();
      assert.deepEqual([balance, auditIds(ledger).size], balance ? ["120", 1] : [undefined, 0]);
    },
  },
  more: {
    async "a failed audit call leaves a stored message and an alarm"(ledger) {
      ledger.respond = () => UNREACHABLE;
      await ledger.each(write(1, 95), ["alarm"]);
      assert.deepEqual([ledger.sent.length, (await outbox(ledger)).length], [1, 1]);
      assert.ok(await ledger.get("alarm"));
    },
    async "a write restores a missing alarm"(ledger) {
      await ledger.seed({ "outbox:old": {} });
      await ledger.call(...write(1, 95));
      await ledger.drainAlarms();
      assert.equal(auditIds(ledger).size, 2);
    },
    async "later writes don't postpone the alarm"(ledger) {
      await ledger.call(...write(1, 95));
      const alarm = await ledger.get("alarm");
      await ledger.call(...write(1, 96));
      assert.equal(await ledger.get("alarm"), alarm);
    },
  },
};

export const Outbox = {
  with: "AtomicWrite",
  rows: { mark: 1 },
  calls: [write(1, 95)],
  failure: {
    title: "an audit record survives a failed call, and is deleted once acknowledged",
    async run(ledger) {
      ledger.respond = () => (ledger.sent.length === 1 ? UNREACHABLE : undefined);
      await ledger.drainAlarms();
      return { attempts: ledger.sent.length, left: (await outbox(ledger)).length };
    },
    broken: { attempts: 1, left: 1 },
    fixed: { attempts: 2, left: 0 },
  },
  // `alarm` has no arguments. Its input is what `write` stores.
  invalid: badWrites(),
  retry: { calls: [write(1, 96), ["alarm"], ["alarm"], ["alarm"]], results: ["applied", true, true, false] },
  crash: {
    call: ["alarm"],
    async recover(ledger) {
      await ledger.drainAlarms();
      assert.deepEqual([auditIds(ledger).size, await outbox(ledger)], [1, []]);
    },
  },
  more: {
    async "a call that never returns blocks neither another message nor the next alarm"(ledger) {
      await ledger.seed({ "outbox:0": {} });
      await ledger.whileHung(
        (_, id) => id === "outbox:0",
        () => ledger.call("alarm"),
      );
      assert.deepEqual(await outbox(ledger), ["outbox:0"]);
      await ledger.drainAlarms();
      assert.deepEqual(await outbox(ledger), []);
    },
    async "real alarms retry until the acknowledgment, and then stop"() {
      const ledger = new Snippet("Outbox+AtomicWrite");
      ledger.respond = () => (ledger.sent.length < 3 ? UNREACHABLE : undefined);
      await ledger.seed({ mark: 1 });
      await ledger.host("useRealAlarms");
      await ledger.call(...write(1, 95));
      await until(async () => (await outbox(ledger)).length === 0 && (await ledger.get("alarm")) === null);
      assert.deepEqual([ledger.sent.length, auditIds(ledger).size], [3, 1]);
    },
  },
};

const claim = (token) => ["claim", "balance", token];
const create = (body) => ["put", "balance", body, null];

/** Rejects the R2 writes that `isLimited` selects by their number, starting at 1. */
async function limitWrites(client, isLimited) {
  const before = client.sent.length;
  client.respond = () => (isLimited(client.sent.length - before) ? RATE_LIMITED : undefined);
  await client.host("useRealTimers");
}

export const RetryPut = {
  failure: {
    title: "a rate-limited write is retried",
    async run(client) {
      await limitWrites(client, (n) => n === 1);
      return client.call(...create("30")).catch(() => "threw");
    },
    broken: "threw",
    fixed: true,
  },
  invalid: [
    ...vary(create("30"), 0, BAD_STRINGS),
    ...vary(create("30"), 1, NON_STRINGS),
    ...vary(create("30"), 2, [undefined, 7, ""]),
  ],
  retry: { calls: [create("30"), create("40")], results: [true, false] },
  crash: {
    call: create("30"),
    async recover(client) {
      await client.call(...create("30"));
      assert.equal(await client.call(...create("40")), false);
    },
  },
  more: {
    async "a retry keeps its condition"(client) {
      await limitWrites(client, (n) => n === 1);
      await (await client.file("balance")).put("40");
      assert.deepEqual([await client.call(...create("30")), client.sent.length], [false, 2]);
    },
    async "it gives up after four attempts, a second apart"(client) {
      await limitWrites(client, () => true);
      const start = Date.now();
      await assert.rejects(client.call(...create("30")), /10058/);
      assert.equal(client.sent.length, 4);
      assert.ok(Date.now() - start >= 2900);
    },
    async "another error is not retried, because that write may have been stored"(client) {
      client.respond = () => UNREACHABLE;
      await assert.rejects(client.call(...create("30")), /unreachable/);
      assert.equal(client.sent.length, 1);
    },
  },
};

export const ClaimFile = {
  with: "TokenInFile",
  failure: {
    title: "a stale holder can't write after the new holder reads",
    async run(client) {
      await (await client.file("balance")).put('{"token":1,"value":"30"}');
      return (await client.each(claim(2), claim(1), write(1, 25))).at(-1);
    },
    broken: "applied",
    fixed: "fenced",
  },
  invalid: [...vary(claim(1), 0, BAD_STRINGS), ...vary(claim(1), 1, BAD_INTEGERS)],
  retry: {
    calls: [claim(2), write(2, 30), claim(2), claim(1)],
    results: [{ token: 2, value: null }, "applied", { token: 2, value: "30" }, "fenced"],
  },
  crash: {
    call: claim(2),
    async recover(client) {
      assert.deepEqual(await client.each(claim(2), claim(1)), [{ token: 2, value: null }, "fenced"]);
    },
  },
  more: {
    async "a delayed claim can't replace a newer claim, whether or not the file existed"(client) {
      for (const token of [1, 3]) {
        const resume = await client.pause(...claim(token));
        await client.call(...claim(token + 1));
        assert.equal(await resume(), "changed");
      }
    },
    async "a file without a token is an error"(client) {
      await (await client.file("balance")).put("30");
      await assert.rejects(client.call(...claim(1)), /file has no token/);
    },
  },
};

export const TokenInFile = {
  with: "ClaimFile",
  calls: [claim(1), write(1, 30)],
  failure: {
    title: "a price that changes back has a new ETag",
    async run(client) {
      const resume = await client.pause(...write(1, 25));
      await (await client.file("balance")).put('{"token":2,"value":"30"}');
      await client.each(write(2, 40), write(2, 30));
      return resume();
    },
    broken: "applied",
    fixed: "changed",
  },
  invalid: badWrites(),
  retry: {
    calls: [claim(2), write(1, 25), write(3, 25), write(2, 40)],
    results: [{ token: 2, value: "30" }, "fenced", "fenced", "applied"],
  },
  crash: {
    call: write(1, 25),
    async recover(client) {
      assert.deepEqual(await client.each(write(1, 25), claim(2)), ["applied", { token: 2, value: "25" }]);
    },
  },
  more: {
    async "a stale holder that rereads can't overwrite its successor"(client) {
      await client.each(claim(2), write(2, 40));
      assert.deepEqual(await client.each(write(1, 25), claim(2)), ["fenced", { token: 2, value: "40" }]);
    },
    async "a claim and the write after it each survive the rate limit"(client) {
      await limitWrites(client, (n) => n % 2 === 1);
      assert.deepEqual(await client.each(claim(2), write(2, 40)), [{ token: 2, value: "30" }, "applied"]);
    },
    async "a write keeps the file's other fields"(client) {
      await (await client.file("balance")).put('{"token":1,"value":"30","currency":"USD"}');
      await client.call(...write(1, 25));
      assert.deepEqual(await client.call(...claim(1)), { token: 1, value: "25", currency: "USD" });
    },
    async "a write can't recreate a deleted file"(client) {
      const resume = await client.pause(...write(1, 25));
      await (await client.file("balance")).delete();
      assert.deepEqual([await resume(), await client.call(...write(1, 25))], ["changed", "fenced"]);
    },
  },
};

const add = (id, epoch, delta) => ["apply", { id, epoch, key: "apples", delta }];
const APPLES = "data:count:apples";
const open = (epoch, rows = [], from = "old") => ["open", { from, epoch, rows }];
const COPY = [
  [APPLES, 3],
  ["data:op:a", '["apples",3]'],
];

export const Shard = {
  with: "Reshard",
  calls: [open(1)],
  failure: {
    title: "another map epoch and a sealed shard change nothing",
    async run(shard) {
      await shard.each(add("a", 1, 3), add("b", 2, 2), ["seal"], add("c", 1, 1));
      return shard.get(APPLES);
    },
    broken: 6,
    fixed: 3,
  },
  invalid: [
    ...["id", "key"].flatMap((field) => vary(add("a", 1, 3), field, BAD_STRINGS)),
    ...["epoch", "delta"].flatMap((field) => vary(add("a", 1, 3), field, BAD_INTEGERS)),
  ],
  retry: {
    calls: [add("a", 1, 3), add("a", 1, 4), add("a", 2, 3)],
    results: ["applied", "conflict", "duplicate"],
    rows: { [APPLES]: 3 },
  },
  crash: {
    call: add("a", 1, 3),
    async recover(shard) {
      await shard.call(...add("a", 1, 3));
      assert.equal(await shard.get(APPLES), 3);
    },
  },
};

export const Reshard = {
  with: "Shard",
  failure: {
    title: "a retry at the new shard counts once, and the old shard rejects new operations",
    async run(old) {
      const [, , copy, late] = await old.each(open(1), add("a", 1, 3), ["seal"], add("b", 1, 1));
      const next = new Snippet("Reshard+Shard");
      await next.each(["open", copy], add("a", 2, 3));
      return [await next.get(APPLES), late];
    },
    broken: [6, "applied"],
    fixed: [3, "sealed"],
  },
  invalid: [
    ...vary(open(2), "epoch", BAD_INTEGERS),
    ...vary(open(2), "from", BAD_STRINGS),
    ...vary(open(2), "rows", [undefined, "rows", [COPY[0], 7]]),
  ],
  retry: {
    calls: [open(2, COPY), add("b", 2, 1), open(2, COPY), open(3, [], "another")],
    results: ["ok", "applied", "ok", "conflict"],
    rows: { [APPLES]: 4, epoch: 2 },
  },
  crash: {
    call: open(2, COPY),
    async recover(shard) {
      const [, retry, copy] = await shard.each(open(2, COPY), add("a", 2, 3), ["seal"]);
      assert.deepEqual([retry, copy.epoch, copy.rows], ["duplicate", 3, COPY]);
    },
  },
  more: {
    async "a second page of the copy is a conflict, not a duplicate"(shard) {
      assert.deepEqual(await shard.each(open(2, COPY.slice(0, 1)), open(2, COPY.slice(1))), ["ok", "conflict"]);
      assert.equal(await shard.call(...open(2, COPY)), "conflict");
    },
    async "a repeated seal returns the same copy, even after a crash"(shard) {
      await shard.each(open(2, COPY));
      await assert.rejects(shard.host("call", "seal", [], { after: 1, kind: "commit" }), /injected/);
      const [first, late, second] = await shard.each(["seal"], add("b", 2, 1), ["seal"]);
      assert.deepEqual([first.rows, late, second], [COPY, "sealed", first]);
    },
    async "a shard that isn't open accepts no operation, and has no copy to give"(shard) {
      assert.deepEqual(await shard.each(add("a", 1, 3), ["seal"]), ["wrong_epoch", "not_open"]);
    },
  },
};
