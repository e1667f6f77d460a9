import { DurableObject } from "cloudflare:workers";

import type { Decision, TxnRequest } from "./account";
import type { Env } from "./env";
import { retentionMs, type Unrepeatable } from "./idempotency";
import { checkCreatedAt, checkId, checkInteger, InvalidInput, MAX_AMOUNT } from "./validate";

const MAX_LEGS = 16;
const CALL_TIMEOUT_MS = 3000;
const RECOVERY_MS = 5000;
const MAX_BACKOFF_MS = 60_000;

export type Leg = { account: string; delta: number };
export type RunRequest = TxnRequest & { legs: Leg[] };
/** `pending` lists the participants that have not acknowledged the decision. */
export type Status = { outcome: Decision | "preparing" | "unknown"; pending: string[] };
type Transaction = RunRequest & { decision?: Decision; pending: string[]; retries: number };

/** Runs two-phase commit for one transaction. Always address it with `getByName(txnId)`. */
export class TransactionCoordinator extends DurableObject<Env> {
  async run({ txnId, legs: requested, createdAt }: RunRequest): Promise<Status | Unrepeatable> {
    checkId("txnId", txnId);
    checkCreatedAt(createdAt);
    const legs = parseLegs(requested);

    let txn = this.#load();
    if (!txn) {
      // Reject old transactions: this one may have finished and been pruned.
      if (createdAt !== undefined && createdAt < Date.now() - retentionMs(this.env)) return { outcome: "expired" };
      // Alarm before PREPARE: without it, a crash would leave the participants in doubt forever.
      // The record and the alarm commit together, because nothing is awaited between them.
      txn = { txnId, legs, createdAt, pending: legs.map((leg) => leg.account), retries: 0 };
      this.#save(txn);
      await this.ctx.storage.setAlarm(Date.now() + RECOVERY_MS);
    }
    // Compare the legs: otherwise a reused ID would report success for a transfer that never ran.
    if (txn.txnId !== txnId || JSON.stringify(txn.legs) !== JSON.stringify(legs)) return { outcome: "conflict" };

    if (!txn.decision) {
      const votes = await Promise.all(legs.map((leg) => this.#prepare(txn, leg)));
      this.#decide(votes.every(Boolean) ? "committed" : "aborted");
    }
    await this.#finish();
    return this.status();
  }

  status(): Status {
    const txn = this.#load();
    return txn ? { outcome: txn.decision ?? "preparing", pending: txn.pending } : { outcome: "unknown", pending: [] };
  }

  override async alarm(): Promise<void> {
    const txn = this.#load();
    if (!txn) return;
    if (txn.pending.length === 0) return this.#prune(txn);

    // Set the next alarm first: the runtime retries a failed alarm only six times, and an outage can last longer.
    this.#save({ ...txn, retries: txn.retries + 1 });
    await this.ctx.storage.setAlarm(Date.now() + Math.min(RECOVERY_MS * 2 ** txn.retries, MAX_BACKOFF_MS));
    // Log ABORT before sending it: a run that is still collecting votes could otherwise commit.
    this.#decide("aborted");
    await this.#finish();
  }

  async #prepare({ txnId, createdAt }: Transaction, { account, delta }: Leg): Promise<boolean> {
    const response = await tryCall(this.env.ACCOUNT.getByName(account).prepare({ txnId, delta, createdAt }));
    return response?.vote === "yes";
  }

  // Write-once decision: a retry or the alarm may have decided while this call awaited votes,
  // and a second decision would commit only part of the transfer. This write is the commit point.
  #decide(decision: Decision): void {
    const txn = this.#load();
    if (txn && !txn.decision) this.#save({ ...txn, decision });
  }

  async #finish(): Promise<void> {
    const txn = this.#load();
    if (txn) await Promise.all(txn.pending.map((account) => this.#sendDecision(txn, account)));
  }

  async #sendDecision({ txnId, createdAt, decision }: Transaction, account: string): Promise<void> {
    const stub = this.env.ACCOUNT.getByName(account);
    const request = { txnId, createdAt };
    const response = await tryCall(decision === "committed" ? stub.commit(request) : stub.abort(request));
    if (!response) return;

    // Check the acknowledgment: counting every response would hide a participant that did the opposite.
    // "expired" counts, because a participant prunes only transactions that it has settled.
    if (response.outcome !== decision && response.outcome !== "expired") {
      console.error(`Transaction ${txnId} is ${decision}, but account ${account} reports ${response.outcome}.`);
      return;
    }
    const txn = this.#load();
    if (txn) this.#save({ ...txn, pending: txn.pending.filter((name) => name !== account) });
  }

  // Prune late: a retry that found no record would start again. `run` rejects it after
  // one retention period, and the second period is a margin for clock skew.
  async #prune({ createdAt }: Transaction): Promise<void> {
    if (createdAt === undefined) return;
    const pruneAt = createdAt + 2 * retentionMs(this.env);
    await (Date.now() < pruneAt ? this.ctx.storage.setAlarm(pruneAt) : this.ctx.storage.deleteAll());
  }

  #load(): Transaction | undefined {
    return this.ctx.storage.kv.get<Transaction>("transaction");
  }

  #save(txn: Transaction): void {
    this.ctx.storage.kv.put("transaction", txn);
  }
}

function parseLegs(legs: Leg[]): Leg[] {
  if (!Array.isArray(legs) || legs.length < 2 || legs.length > MAX_LEGS) {
    throw new InvalidInput(`legs must be an array of 2 to ${MAX_LEGS} entries.`);
  }
  for (const leg of legs) {
    checkId("account", leg?.account);
    checkInteger("delta", leg.delta, -MAX_AMOUNT, MAX_AMOUNT);
  }
  // One leg per account: a participant would take a second leg for a duplicate, and drop it.
  if (new Set(legs.map((leg) => leg.account)).size < legs.length) {
    throw new InvalidInput("legs must name each account only once.");
  }
  if (legs.reduce((sum, leg) => sum + leg.delta, 0) !== 0) throw new InvalidInput("legs must add up to zero.");
  return legs.map(({ account, delta }) => ({ account, delta }));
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
