// The cases for the lease and fence snippets. `../snippets.test.mjs` describes the fields.

import assert from "node:assert/strict";

import { BAD_INTEGERS, BAD_STRINGS, NON_STRINGS, vary } from "./arguments.mjs";

export const write = (token, value, more) => [
  "write",
  {
    id: `write-${value}`,
    lease: "job",
    key: "balance",
    token,
    value: String(value),
    operation: `set ${value}`,
    ...more,
  },
];
export const badWrites = (...names) => [
  ...vary(write(3, 0), "token", BAD_INTEGERS),
  ...["key", "value"].flatMap((field) => vary(write(3, 0), field, NON_STRINGS)),
  ...names.flatMap((field) => vary(write(3, 0), field, BAD_STRINGS)),
];

const NEVER = 8e15;
const grant = (token, until = NEVER) => ({ token, grant: { holder: "A", token, until } });
const renew = (token, ttlMs = 60_000) => ["renew", { holder: "A", token, ttlMs }];

async function balanceAfter(ledger, ...calls) {
  await ledger.each(...calls);
  return ledger.get("value:balance");
}

/** The cases that every fence with a high-water mark shares. */
const fence = (mark, ...names) => ({
  rows: { [mark]: 3, "value:balance": "100" },
  invalid: badWrites(...names),
  retry: { calls: [write(4, 120), write(3, 120), write(4, 125)], results: ["applied", "fenced", "applied"] },
  crash: {
    call: write(4, 120),
    async recover(ledger) {
      // A raised mark without its value is safe, because it is only a claim. The reverse is not.
      if ((await ledger.get("value:balance")) === "120") assert.equal(await ledger.call(...write(3, 95)), "fenced");
      assert.equal(await balanceAfter(ledger, write(4, 120), write(3, 95)), "120");
    },
  },
});

export const KeepCounter = {
  rows: grant(2),
  failure: {
    title: "tokens keep increasing after a release",
    run: (lease) => lease.each(["release", 2], ["nextToken"]),
    broken: ["released", 1],
    fixed: ["released", 3],
  },
  invalid: vary(["release", 2], 0, BAD_INTEGERS),
  retry: {
    calls: [1, 2, 2].map((token) => ["release", token]),
    results: ["lost", "released", "lost"],
  },
  crash: {
    call: ["release", 2],
    async recover(lease) {
      await lease.call("release", 2);
      assert.equal(await lease.get("grant"), undefined);
      assert.equal(await lease.call("nextToken"), 3);
    },
  },
};

export const Renew = {
  rows: grant(2),
  failure: {
    title: "only an unexpired grant renews, and it keeps its token",
    async run(lease) {
      const current = await lease.call(...renew(2));
      await lease.seed(grant(5, 0));
      return [current, ...(await lease.each(renew(5), renew(2)))];
    },
    broken: [3, 6, 7],
    fixed: [2, "lost", "lost"],
  },
  invalid: [...vary(renew(2), "token", BAD_INTEGERS), ...vary(renew(2), "ttlMs", [...BAD_INTEGERS, 0, -1, 1e12])],
  retry: { calls: [renew(2), renew(2, 1), renew(1)], results: [2, 2, "lost"], rows: grant(2) },
  crash: {
    call: renew(2),
    async recover(lease) {
      assert.deepEqual(await lease.each(renew(2), renew(1)), [2, "lost"]);
    },
  },
};

export const Fence = {
  ...fence("mark"),
  more: {
    async "a write with no token can't erase the high-water mark"(ledger) {
      await assert.rejects(ledger.call(...write(undefined, 0)), /invalid token/);
      assert.equal(await ledger.call(...write(2, 95)), "fenced");
    },
  },
  failure: {
    title: "a paused holder can't overwrite its successor",
    run: (ledger) => balanceAfter(ledger, write(4, 120), write(3, 95)),
    broken: "95",
    fixed: "120",
  },
};

export const FencePerLease = {
  ...fence("mark:job", "lease"),
  failure: {
    title: "a stale holder can't write another key",
    run: (ledger) => ledger.each(write(4, 120), write(3, 5, { key: "fee" })),
    broken: ["applied", "applied"],
    fixed: ["applied", "fenced"],
  },
};

export const NonStrictFence = {
  ...fence("mark"),
  failure: {
    title: "a holder can write twice, and a stale holder can't write",
    run: (ledger) => balanceAfter(ledger, write(4, 120), write(4, 125), write(3, 95)),
    broken: "120",
    fixed: "125",
  },
};

export const Claim = {
  with: "Fence",
  rows: { mark: 3, "value:balance": "100" },
  failure: {
    title: "a value can't change after the new holder reads it",
    run: (ledger) => balanceAfter(ledger, ["claim", 4], write(3, 95)),
    broken: "95",
    fixed: "100",
  },
  invalid: vary(["claim", 4], 0, BAD_INTEGERS),
  retry: {
    calls: [999, 1004, 1004, 999].map((token) => ["claim", token]),
    results: ["claimed", "claimed", "claimed", "fenced"],
  },
  crash: {
    call: ["claim", 4],
    async recover(ledger) {
      assert.deepEqual(await ledger.each(["claim", 4], write(3, 95)), ["claimed", "fenced"]);
    },
  },
  more: {
    async "string tokens, which would compare alphabetically, are rejected"(ledger) {
      for (const token of ["999", "1004"]) await assert.rejects(ledger.call("claim", token), /invalid token/);
    },
  },
};

export const ClaimedWrite = {
  with: "Claim",
  rows: { mark: 3 },
  failure: {
    title: "stale and unclaimed tokens can't write",
    run: (ledger) => balanceAfter(ledger, write(3, 120), write(2, 95), write(4, 0)),
    broken: "0",
    fixed: "120",
  },
  invalid: badWrites(),
  retry: {
    calls: [write(3, 120), ["claim", 4], write(3, 125), write(4, 125)],
    results: ["applied", "claimed", "fenced", "applied"],
  },
  crash: {
    call: write(3, 120),
    async recover(ledger) {
      assert.equal(await balanceAfter(ledger, write(3, 120), write(2, 95)), "120");
    },
  },
};

const refund = (token, key, operation) => write(token, 120, { id: "refund", key, operation });

export const IdempotentWrite = {
  with: "Claim",
  rows: { mark: 3 },
  failure: {
    title: "a retry learns that it was applied, even after a takeover",
    run: (ledger) => ledger.each(write(3, 110), ["claim", 4], write(3, 110)),
    broken: ["applied", "claimed", "fenced"],
    fixed: ["applied", "claimed", "duplicate"],
  },
  invalid: badWrites("id", "operation"),
  retry: {
    calls: [refund(3, "a", "b=c"), refund(3, "a=b", "c"), refund(3, "a", "d"), refund(4, "a", "b=c")],
    results: ["applied", "conflict", "conflict", "duplicate"],
    rows: { "value:a": "120" },
  },
  crash: {
    call: write(3, 110),
    async recover(ledger) {
      const isApplied = (await ledger.get("value:balance")) === "110";
      assert.equal(await ledger.call(...write(3, 110)), isApplied ? "duplicate" : "applied");
      assert.equal(await balanceAfter(ledger, write(3, 130), write(3, 110)), "130");
    },
  },
  more: {
    async "a restarted job gets duplicate although it computes another balance"(ledger) {
      const job = (balance) => write(3, balance + 20, { id: "refund", operation: "refund 20" });
      assert.deepEqual(await ledger.each(job(100), job(120)), ["applied", "duplicate"]);
      assert.equal(await ledger.get("value:balance"), "120");
    },
  },
};
