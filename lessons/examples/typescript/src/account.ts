import { DurableObject } from "cloudflare:workers";

import type { Env } from "./env";
import { IdempotencyLog, type Retryable } from "./idempotency";
import { checkCreatedAt, checkId, checkInteger, MAX_AMOUNT } from "./validate";

const MAX_HOLDS = 1000;

export type Decision = "committed" | "aborted";
export type TxnRequest = { txnId: string } & Retryable;
export type Hold = TxnRequest & { delta: number };
export type Vote =
  | { vote: "yes" }
  | { vote: "no"; reason: "not-open" | "insufficient-funds" | "overflow" | "busy" | "conflict" | "settled" };
/** What happened to the transaction at this account, which may not be what the caller asked for. */
export type Settlement = { outcome: Decision | "unknown" | "expired" };
export type Statement = { outcome: "open"; balance: number; available: number; holds: Hold[] };

/** A participant in two-phase commit. Amounts are integers, such as cents. */
export class Account extends DurableObject<Env> {
  readonly #settled = new IdempotencyLog<Decision>(this.ctx.storage, this.env);

  open({ balance }: { balance: number }): { outcome: "opened" | "exists" } {
    checkInteger("balance", balance, 0, MAX_AMOUNT);
    if (this.ctx.storage.kv.get("balance") !== undefined) return { outcome: "exists" };
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read(): Statement | { outcome: "not-open" } {
    const { kv } = this.ctx.storage;
    const balance = kv.get<number>("balance");
    if (balance === undefined) return { outcome: "not-open" };
    const holds = Array.from(kv.list<Hold>({ prefix: "hold:" }), ([, hold]) => hold);
    // Count every hold: two debits that each fit the balance could overdraw it together.
    // Pending credits don't count, because they may still abort.
    const available = holds.reduce((sum, hold) => sum + Math.min(hold.delta, 0), balance);
    return { outcome: "open", balance, available, holds };
  }

  prepare({ txnId, delta, createdAt }: Hold): Vote {
    checkId("txnId", txnId);
    checkInteger("delta", delta, -MAX_AMOUNT, MAX_AMOUNT);
    checkCreatedAt(createdAt);

    // Explicit opening: a credit to a mistyped name would create an account and strand the money.
    const account = this.read();
    if (account.outcome === "not-open") return { vote: "no", reason: "not-open" };

    // Repeat the vote: a duplicate PREPARE must not reserve the funds twice, or change the amount.
    const held = account.holds.find((hold) => hold.txnId === txnId);
    if (held) return held.delta === delta ? { vote: "yes" } : { vote: "no", reason: "conflict" };
    if (this.#settled.find({ id: txnId, args: [], createdAt })) return { vote: "no", reason: "settled" };

    const highest = account.holds.reduce((sum, hold) => sum + Math.max(hold.delta, 0), account.balance);
    if (account.available + delta < 0) return { vote: "no", reason: "insufficient-funds" };
    if (highest + delta > MAX_AMOUNT) return { vote: "no", reason: "overflow" };
    if (account.holds.length >= MAX_HOLDS) return { vote: "no", reason: "busy" };

    // Holds never time out: after a yes vote, the coordinator may have committed at the other participants.
    this.ctx.storage.kv.put<Hold>(`hold:${txnId}`, { txnId, delta, createdAt });
    return { vote: "yes" };
  }

  commit(request: TxnRequest): Settlement {
    return this.#settle(request, "committed");
  }

  abort(request: TxnRequest): Settlement {
    return this.#settle(request, "aborted");
  }

  #settle({ txnId, createdAt }: TxnRequest, decision: Decision): Settlement {
    checkId("txnId", txnId);
    checkCreatedAt(createdAt);
    const { kv } = this.ctx.storage;
    const hold = kv.get<Hold>(`hold:${txnId}`);
    const attempt = { id: txnId, args: [], createdAt: hold ? hold.createdAt : createdAt };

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
