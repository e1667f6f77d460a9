// Breaks Agreement: retention starts at the decision, not at the last acknowledgment. A participant learns of
// the commit at minute 20, so a client can retry at minute 75. The record was deleted at minute 65, so that
// run gets no votes and aborts.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 5000;
const RETENTION_MS = 65 * 60_000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

export class TransactionCoordinator extends DurableObject<Env> {
  async run({ txnId, legs }: Transaction) {
    if (!this.#decision()) {
      this.ctx.storage.kv.put<Transaction>("transaction", { txnId, legs });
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
    const { kv } = this.ctx.storage;
    if (!kv.get("transaction")) return;
    if (kv.get("done") && Date.now() >= kv.get<number>("expiresAt")!) {
      await this.ctx.storage.deleteAll();
      return;
    }
    if (!this.#decision()) this.#decide("aborted");
    await this.#sendDecision();
  }

  #decision(): Decision | undefined {
    return this.ctx.storage.kv.get<Decision>("decision");
  }

  #decide(decision: Decision) {
    if (this.#decision()) return;
    this.ctx.storage.kv.put("decision", decision);
    this.ctx.storage.kv.put("expiresAt", Date.now() + RETENTION_MS);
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
    if (acknowledgments.every(({ status }) => status === "fulfilled")) {
      this.ctx.storage.kv.put("done", true);
      await this.ctx.storage.setAlarm(this.ctx.storage.kv.get<number>("expiresAt") ?? Date.now());
    }
  }
}
