// Breaks No participant left in doubt: while run awaits a late vote, the alarm returns without setting
// itself again. After a crash, nothing wakes the coordinator.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 5000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

export class TransactionCoordinator extends DurableObject<Env> {
  #activeRuns = 0;

  async run({ txnId, legs }: Transaction) {
    if (!this.#decision()) {
      this.ctx.storage.kv.put<Transaction>("transaction", { txnId, legs });
      await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
      this.#activeRuns += 1;
      const votes = await Promise.allSettled(
        legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      this.#activeRuns -= 1;
      const isUnanimous = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes");
      this.#decide(isUnanimous ? "committed" : "aborted");
      await this.#sendDecision();
    }
    return { outcome: this.#decision() };
  }

  override async alarm() {
    if (this.#activeRuns > 0) return;
    if (!this.#decision()) this.#decide("aborted");
    await this.#sendDecision();
  }

  #decision(): Decision | undefined {
    return this.ctx.storage.kv.get<Decision>("decision");
  }

  #decide(decision: Decision) {
    // The alarm or a retry may have decided while `run` awaited the votes.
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
