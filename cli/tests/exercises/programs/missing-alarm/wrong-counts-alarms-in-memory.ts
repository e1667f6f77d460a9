// Breaks No participant left in doubt: the handler skips its first call, which it counts in a field. The
// coordinator hibernates between alarms, so every call is the first.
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
  #alarms = 0;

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
    if (++this.#alarms === 1) return this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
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
    if (acknowledgments.every(({ status }) => status === "fulfilled")) await this.ctx.storage.deleteAlarm();
  }
}
