// Breaks No participant left in doubt: the coordinator hibernates before each alarm, and its constructor
// then replaces that alarm, so the handler never runs.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 15_000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

export class TransactionCoordinator extends DurableObject<Env> {
  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    const { kv } = ctx.storage;
    if (kv.get("transaction") && !kv.get("done")) void ctx.storage.setAlarm(Date.now() + RETRY_MS);
  }

  async run({ txnId, legs }: Transaction) {
    if (!this.#decision()) {
      this.ctx.storage.kv.put<Transaction>("transaction", { txnId, legs });
      // The alarm commits with the record, before any participant can vote.
      await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
      const votes = await Promise.allSettled(
        legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      const isUnanimous = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes");
      this.#decide(isUnanimous ? "committed" : "aborted");
      await this.#sendDecision();
    }
    return { outcome: this.#decision() };
  }

  override async alarm() {
    this.#decide("aborted");
    await this.#sendDecision();
  }

  #decision(): Decision | undefined {
    return this.ctx.storage.kv.get<Decision>("decision");
  }

  #decide(decision: Decision) {
    if (!this.#decision()) this.ctx.storage.kv.put("decision", decision);
  }

  async #sendDecision() {
    const { txnId, legs } = this.ctx.storage.kv.get<Transaction>("transaction")!;
    await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
    const acknowledgments = await Promise.allSettled(
      legs.map(({ account }) => {
        const stub = this.env.ACCOUNT.getByName(account);
        return this.#decision() === "committed" ? stub.commit({ txnId }) : stub.abort({ txnId });
      }),
    );
    if (acknowledgments.some(({ status }) => status === "rejected")) return;
    this.ctx.storage.kv.put("done", true);
    await this.ctx.storage.deleteAlarm();
  }
}
