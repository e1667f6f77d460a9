import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";

import type { Decision, NoReason, Settlement, TxnRequest } from "./account";
import { InvalidInput } from "./errors";
import type { Deadline, Unrepeatable } from "./idempotency";
import { checkLegs, isSameTransfer, type Leg } from "./legs";
import { Retention, type Timing, type TooLate } from "./retention";
import { checkId, checkTime, rejectUnknown } from "./validate";

const CALL_TIMEOUT_MS = 3000;
const RECOVERY_MS = 5000;
const MAX_BACKOFF_MS = 60_000;

export type RunRequest = TxnRequest & { legs: Leg[] } & Deadline;
/** Why a transaction aborted. `interrupted` means that the alarm found it undecided. */
type Cause = { account: string; reason: NoReason | "no-response" } | { reason: "interrupted" };
/** A participant's final response that does not confirm the decision. */
type Mismatch = { account: string } & Settlement;
/** `pending` lists the participants that have not responded to the decision. */
export type Status = { pending: string[]; account?: string; reason?: Cause["reason"] } & (
  { outcome: Decision | "preparing" | "unknown" } | { outcome: "mixed"; decision: Decision; mismatches: Mismatch[] }
);

interface Transaction extends TxnRequest {
  legs: Leg[];
  decision?: Decision;
  cause?: Cause;
  pending: string[];
  mismatches?: Mismatch[];
  retries: number;
}

/** Runs two-phase commit for one transaction. Always address it with `getByName(txnId)`. */
export class TransactionCoordinator extends DurableObject<Env> {
  static {
    // These methods are idempotent, so the runtime may run them again after a dropped connection.
    retryable(this.prototype.run, this.prototype.status);
  }

  readonly #retention = new Retention(this.ctx.storage, this.env);

  /** `notAfterMs` is a deadline for starting. A transaction that has started can commit after it. */
  async run({ txnId, legs, createdAt, notAfterMs, ...unknown }: RunRequest): Promise<Status | Unrepeatable | TooLate> {
    rejectUnknown(unknown);
    checkId("txnId", txnId);
    checkTime("createdAt", createdAt);
    checkTime("notAfterMs", notAfterMs);
    checkLegs(legs);

    let txn = this.#load();
    if (!txn) {
      // Reject old transactions: this one may have finished and been pruned, or its client may have given up.
      const tooLate = this.#retention.rejectIfLate({ createdAt, notAfterMs });
      if (tooLate) return tooLate;
      // Alarm before PREPARE: without it, a crash would leave the participants in doubt forever.
      // The record and the alarm commit together, because nothing is awaited between them.
      txn = { txnId, legs, createdAt, pending: legs.map((leg) => leg.account), retries: 0 };
      this.#save(txn);
      await this.ctx.storage.setAlarm(Date.now() + RECOVERY_MS);
    }
    // Compare the legs: otherwise a reused ID would report success for a transfer that never ran.
    if (txn.txnId !== txnId || !isSameTransfer(txn.legs, legs)) return { outcome: "conflict" };

    if (!txn.decision) {
      const causes = (await Promise.all(legs.map((leg) => this.#prepare(txn, leg)))).filter((cause) => !!cause);
      // A no vote tells the client more than a missing vote: trying again at once would fail too.
      const cause = causes.find(({ reason }) => reason !== "no-response") ?? causes.at(0);
      this.#decide(cause ? "aborted" : "committed", cause);
    }
    await this.#finish();
    return this.status({ createdAt: txn.createdAt });
  }

  status({ createdAt, notAfterMs, ...unknown }: Timing = {}): Status | TooLate {
    rejectUnknown(unknown);
    checkTime("createdAt", createdAt);
    checkTime("notAfterMs", notAfterMs);
    // Require the age: without it, a transfer that was paid and pruned looks like one that missed its deadline.
    if (notAfterMs !== undefined && createdAt === undefined) {
      throw new InvalidInput(
        "createdAt is required with notAfterMs. Repeat the createdAt of `run`. If it had none, resend `run` instead.",
      );
    }

    const txn = this.#load();
    if (!txn) return this.#retention.rejectIfLate({ createdAt, notAfterMs }) ?? { outcome: "unknown", pending: [] };
    const { decision, cause, pending, mismatches } = txn;
    if (decision && mismatches) return { outcome: "mixed", decision, ...cause, pending, mismatches };
    return { outcome: decision ?? "preparing", ...cause, pending };
  }

  override async alarm(): Promise<void> {
    const txn = this.#load();
    if (!txn) return this.#retention.pruneTombstone();
    if (txn.pending.length === 0) return this.#prune(txn);

    // Set the next alarm first: the runtime retries a failed alarm only six times, and an outage can last longer.
    this.#save({ ...txn, retries: txn.retries + 1 });
    await this.ctx.storage.setAlarm(Date.now() + Math.min(RECOVERY_MS * 2 ** txn.retries, MAX_BACKOFF_MS));
    // Log ABORT before sending it: a run that is still collecting votes could otherwise commit.
    this.#decide("aborted", { reason: "interrupted" });
    await this.#finish();
  }

  /** Returns a cause to abort, unless the participant votes yes. */
  async #prepare({ txnId, createdAt }: Transaction, { account, delta }: Leg): Promise<Cause | undefined> {
    const response = await tryCall(this.env.ACCOUNT.getByName(account).prepare({ txnId, delta, createdAt }));
    if (!response) return { account, reason: "no-response" };
    return response.vote === "yes" ? undefined : { account, reason: response.reason };
  }

  // Write-once decision: a retry or the alarm may have decided while this call awaited votes,
  // and a second decision would commit only part of the transfer. This write is the commit point.
  #decide(decision: Decision, cause?: Cause): void {
    const txn = this.#load();
    if (txn && !txn.decision) this.#save({ ...txn, decision, cause });
  }

  async #finish(): Promise<void> {
    const txn = this.#load();
    if (txn) await Promise.all(txn.pending.map((account) => this.#sendDecision(txn, account)));
  }

  async #sendDecision({ txnId, createdAt, decision }: Transaction, account: string): Promise<void> {
    const stub = this.env.ACCOUNT.getByName(account);
    const request = { txnId, createdAt };
    const response = await tryCall(decision === "committed" ? stub.commit(request) : stub.abort(request));
    const txn = this.#load();
    if (!response || !txn?.pending.includes(account)) return;

    // Check the acknowledgment: counting every response would hide a participant that did the opposite,
    // or that no longer knows what it did. Resending cannot change that, so record it for an operator.
    if (response.outcome !== decision) {
      console.error(`Transaction ${txnId} is ${decision}, but account ${account} reports ${response.outcome}.`);
      txn.mismatches = [...(txn.mismatches ?? []), { account, outcome: response.outcome }];
    }
    this.#save({ ...txn, pending: txn.pending.filter((name) => name !== account) });
  }

  // Prune late: a retry that found no record would start again. `run` rejects it after
  // one retention period, and the second period is a margin for clock skew.
  async #prune({ createdAt, mismatches }: Transaction): Promise<void> {
    if (!mismatches) await this.#retention.prune(createdAt);
  }

  #load(): Transaction | undefined {
    return this.ctx.storage.kv.get<Transaction>("transaction");
  }

  #save(txn: Transaction): void {
    this.ctx.storage.kv.put("transaction", txn);
  }
}

// Timeout on every call: one unresponsive participant would block the client and the alarm handler.
// Returns undefined if no response arrived, in which case the call may or may not have run.
async function tryCall<Call extends Promise<unknown>>(call: Call): Promise<Awaited<Call> | undefined> {
  const timeout = Promise.withResolvers<never>();
  const timer = setTimeout(() => timeout.reject(new Error(`No response in ${CALL_TIMEOUT_MS} ms.`)), CALL_TIMEOUT_MS);
  try {
    return await Promise.race([call, timeout.promise]);
  } catch (error) {
    console.warn(`A call to a participant failed. ${error}`);
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
