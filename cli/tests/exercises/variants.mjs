// Edits of the published solutions: plausible wrong fixes, and unusual code that the contracts allow.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { EXERCISES } from "../../check/paths.mjs";

/** Returns an exercise's solution with each `[from, to]` replaced once. */
export function edited(exercise, ...edits) {
  return edits.reduce(
    (source, [from, to]) => {
      assert(source.includes(from), `The solution to ${exercise} does not contain: ${from}`);
      return source.replace(from, () => to);
    },
    readFileSync(join(EXERCISES, exercise, "solution.ts"), "utf8"),
  );
}

const before = (anchor, code) => [anchor, `${code} ${anchor}`];
const NEXT_TOKEN = '(kv.get<number>("lastToken") ?? 0) + 1';
const HELD = 'if (active) return { outcome: "held" };';
const ASYNC_WRITE = before("write({", "async");
const RECORD_ID = 'sql.exec("INSERT INTO writes VALUES (?, ?)", writeId, version);';
const SET_ALARM = "await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);";
const WRITE_ONCE = "if (!this.#decision()) this.ctx";

/** By exercise: a name, the invariant that must fail or "survived", and the edits. */
export const VARIANTS = {
  renewal: [
    ["clock as token", "Increasing tokens", [NEXT_TOKEN, "Date.now()"]],
    ["token in a module variable", "Increasing tokens", before("type Grant", "let last = 0;"), [NEXT_TOKEN, "++last"]],
    [
      "compares names",
      "No revival",
      ["renew({", "renew({ holder,"],
      ["active?.token !== token", "active?.holder !== holder"],
    ],
    ["shortens the lease", "Mutual exclusion", ["Math.max(active.expiresAt,", "Math.max(0,"]],
    ["grace period", "survived", ["< grant.expiresAt", "< grant.expiresAt + 10_000"]],
    ["throws to reject", "survived", [HELD, 'if (active) throw new Error("held");']],
  ],
  "claim-before-write": [
    [
      "compares tokens as text",
      "Availability",
      ["token < this.#highWaterMark()", "String(token) < String(this.#highWaterMark())"],
    ],
    ["rejects an equal token", "Availability", ["token <", "token <="]],
    ["waits after the fencing check", "Idempotency", ASYNC_WRITE, before("const version", "await scheduler.wait(5);")],
    [
      "waits before responding",
      "survived",
      ASYNC_WRITE,
      before('return { outcome: "applied"', "await scheduler.wait(5);"),
    ],
  ],
  "duplicate-write": [
    ["token as write ID", "Fencing", before("const { sql }", "writeId = String(token);")],
    [
      "ID in a second commit",
      "Idempotency",
      ASYNC_WRITE,
      [RECORD_ID, `await this.ctx.storage.transaction(async () => { ${RECORD_ID} });`],
    ],
    ["constructor fails after a restart", "Termination", ["IF NOT EXISTS writes", "writes"]],
    [
      "awaits storage between its writes",
      "survived",
      ASYNC_WRITE,
      before(RECORD_ID, 'await this.ctx.storage.get("x");'),
    ],
  ],
  "two-holds": [
    [
      "waits inside a transaction",
      "survived",
      [
        "prepare({",
        "prepare(hold) { return this.ctx.storage.transaction(async () => { await scheduler.wait(5); return this.#prepare(hold); }); } #prepare({",
      ],
    ],
    [
      "resets itself instead of committing",
      "Termination",
      before(
        'return this.#settle(txnId, "committed")',
        'return this.ctx.blockConcurrencyWhile(async () => { throw new Error("oops"); });',
      ),
    ],
    [
      "counts only the largest hold",
      "No overdraft",
      ["sum + Math.min(delta, 0)", "Math.min(sum, this.read().balance + delta)"],
    ],
    ["counts credits", "No overdraft", ["Math.min(delta, 0)", "delta"]],
    ["no tombstone for an early abort", "Final decision", before("kv.put(`settled:", "if (delta !== undefined)")],
  ],
  "missing-alarm": [
    [
      "timer instead of an alarm",
      "No participant left in doubt",
      [SET_ALARM, "setTimeout(() => this.alarm(), RETRY_MS);"],
    ],
    [
      "relies on six retries",
      "No participant left in doubt",
      [`${SET_ALARM}\n    const acknowledgments`, "const acknowledgments"],
      ["deleteAlarm();", 'deleteAlarm(); else throw new Error("retry");'],
    ],
    [
      "reuses broken stubs",
      "No participant left in doubt",
      ["const stub =", "const stub = (this.stubs ??= {})[account] ??="],
    ],
    ["alarm after an hour", "survived", ["= 5000", "= 3_600_000"]],
  ],
  "deciding-twice": [
    [
      "runs behind a closed input gate",
      "survived",
      [WRITE_ONCE, "this.ctx"],
      ["async run(", "run(txn) { return this.ctx.blockConcurrencyWhile(() => this.#run(txn)); } async #run("],
    ],
    ["only COMMIT is final", "Agreement", [WRITE_ONCE, 'if (this.#decision() !== "committed") this.ctx']],
    ["longer timeout", "Agreement", [WRITE_ONCE, "this.ctx"], ["= 5000", "= 600_000"]],
    [
      "sends a recovered abort once",
      "No participant left in doubt",
      [
        'if (!this.#decision()) this.#decide("aborted");',
        'if (!this.#decision() && !this.hasRun) { this.#decide("aborted"); await this.#sendDecision(); return this.ctx.storage.deleteAlarm(); } this.#decide("aborted");',
      ],
      before("const votes", "this.hasRun = true;"),
    ],
  ],
};
