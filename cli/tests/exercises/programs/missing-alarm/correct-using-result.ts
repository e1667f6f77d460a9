// Disposes of each RPC result, and treats any exception as a no vote.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 5000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" } & Disposable>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

export class TransactionCoordinator extends DurableObject<Env> {
  async run({ txnId, legs }: Transaction) {
    if (!this.#decision()) {
      this.ctx.storage.kv.put<Transaction>("transaction", { txnId, legs });
      // The alarm commits with the record, before any participant can vote.
      await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
      const votes = await Promise.all(
        legs.map(async ({ account, delta }) => {
          const deadline = setTimeout(() => console.warn(`${account} is slow.`), 1000).unref();
          try {
            using response = await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta });
            return response.vote;
          } catch {
            return "no";
          } finally {
            clearTimeout(deadline);
          }
        }),
      );
      const isUnanimous = votes.every((vote) => vote === "yes");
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
    if (acknowledgments.every(({ status }) => status === "fulfilled")) await this.ctx.storage.deleteAlarm();
  }
}
