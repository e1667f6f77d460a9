import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";

import { IdempotencyLog, type Retryable } from "./idempotency";
import { checkId, checkInteger, checkTime, MAX_AMOUNT, rejectUnknown } from "./validate";

const MAX_HOLDS = 1000;

export type Decision = "committed" | "aborted";
export type TxnRequest = { txnId: string } & Retryable;
export type Hold = TxnRequest & { delta: number };
/** `delta` lets an operator send a hold as `read` returned it. It must match that hold. */
export type SettleRequest = TxnRequest & { delta?: number };
export type NoReason = "not-open" | "insufficient-funds" | "overflow" | "busy" | "conflict" | "settled";
export type Vote = { vote: "yes" } | { vote: "no"; reason: NoReason };
/** What happened to the transaction at this account, which may not be what the caller asked for. */
export type Settlement = { outcome: Decision | "unknown" | "expired" | "conflict" };
export type Statement = { outcome: "open"; balance: number; available: number; holds: Hold[] };

/** A participant in two-phase commit. Amounts are integers, such as cents. */
export class Account extends DurableObject<Env> {
  static {
    // The runtime may run these again after a dropped connection. A second `open` would report `exists`.
    retryable(this.prototype.read, this.prototype.prepare, this.prototype.commit, this.prototype.abort);
  }

  readonly #settled = new IdempotencyLog<Decision>(this.ctx.storage, this.env);

  open({ balance, ...unknown }: { balance: number }): { outcome: "opened" | "exists" } {
    rejectUnknown(unknown);
    checkInteger("balance", balance, 0, MAX_AMOUNT);
    if (this.ctx.storage.kv.get("balance") !== undefined) return { outcome: "exists" };
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read(unknown = {}): Statement | { outcome: "not-open" } {
    rejectUnknown(unknown);
    const { kv } = this.ctx.storage;
    const balance = kv.get<number>("balance");
    if (balance === undefined) return { outcome: "not-open" };
    const holds = Array.from(kv.list<Hold>({ prefix: "hold:" }), ([, hold]) => hold);
    // Count every hold: two debits that each fit the balance could overdraw it together.
    // Pending credits don't count, because they may still abort.
    const available = holds.reduce((sum, hold) => sum + Math.min(hold.delta, 0), balance);
    return { outcome: "open", balance, available, holds };
  }

  prepare({ txnId, delta, createdAt, ...unknown }: Hold): Vote {
    rejectUnknown(unknown);
    checkId("txnId", txnId);
    checkInteger("delta", delta, -MAX_AMOUNT, MAX_AMOUNT);
    checkTime("createdAt", createdAt);

    // Explicit opening: a credit to a mistyped name would create an account and strand the money.
    const account = this.read();
    if (account.outcome === "not-open") return { vote: "no", reason: "not-open" };

    // Repeat the vote: a duplicate PREPARE must not reserve the funds twice, or change the amount.
    const held = account.holds.find((hold) => hold.txnId === txnId);
    if (held) {
      if (held.delta !== delta) return { vote: "no", reason: "conflict" };
      this.ctx.storage.kv.put<Hold>(`hold:${txnId}`, { ...held, createdAt: keepLonger(held.createdAt, createdAt) });
      return { vote: "yes" };
    }
    if (this.#settled.find({ id: txnId, args: [], createdAt })) return { vote: "no", reason: "settled" };

    const highest = account.holds.reduce((sum, hold) => sum + Math.max(hold.delta, 0), account.balance);
    if (account.available + delta < 0) return { vote: "no", reason: "insufficient-funds" };
    if (highest + delta > MAX_AMOUNT) return { vote: "no", reason: "overflow" };
    if (account.holds.length >= MAX_HOLDS) return { vote: "no", reason: "busy" };

    // Holds never time out: after a yes vote, the coordinator may have committed at the other participants.
    this.ctx.storage.kv.put<Hold>(`hold:${txnId}`, { txnId, delta, createdAt });
    return { vote: "yes" };
  }

  commit(request: SettleRequest): Settlement {
    return this.#settle(request, "committed");
  }

  abort(request: SettleRequest): Settlement {
    return this.#settle(request, "aborted");
  }

  #settle({ txnId, delta, createdAt, ...unknown }: SettleRequest, decision: Decision): Settlement {
    rejectUnknown(unknown);
    checkId("txnId", txnId);
    if (delta !== undefined) checkInteger("delta", delta, -MAX_AMOUNT, MAX_AMOUNT);
    checkTime("createdAt", createdAt);
    const { kv } = this.ctx.storage;
    const hold = kv.get<Hold>(`hold:${txnId}`);
    if (hold && delta !== undefined && delta !== hold.delta) return { outcome: "conflict" };

    // Keep heuristic decisions: an operator omits `createdAt`, so the record stays for the coordinator to find.
    const attempt = { id: txnId, args: [], createdAt: hold ? keepLonger(hold.createdAt, createdAt) : createdAt };

    if (!hold) {
      const earlier = this.#settled.find(attempt);
      if (earlier) return { outcome: earlier.outcome === "duplicate" ? earlier.result : "expired" };
      if (decision === "committed") return { outcome: "unknown" };
    }

    this.ctx.storage.transactionSync(() => {
      if (hold && decision === "committed") kv.put("balance", (kv.get<number>("balance") ?? 0) + hold.delta);
      kv.delete(`hold:${txnId}`);
      // Tombstone: an ABORT can overtake its PREPARE, which would then reserve the funds forever.
      this.#settled.record(attempt, decision);
    });
    return { outcome: decision };
  }
}

/** Picks the `createdAt` that keeps a record longer, so that an operator's call cannot get it pruned early. */
function keepLonger(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : Math.max(a, b);
}
