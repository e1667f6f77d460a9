// Correct: the decision is a function of each participant's first persisted vote, so it cannot change. The
// coordinator never times out. Its alarm retries missing votes, then the decision, until every participant
// acknowledges.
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
  async run({ txnId, legs }: Transaction): Promise<{ outcome: Decision | "preparing" }> {
    if (!this.ctx.storage.kv.get("transaction")) {
      this.ctx.storage.kv.put<Transaction>("transaction", { txnId, legs });
      await this.#advance();
    }
    return { outcome: this.#outcome(legs) };
  }

  override async alarm(): Promise<void> {
    await this.#advance();
  }

  #outcome(legs: Transaction["legs"]): Decision | "preparing" {
    const votes = legs.map(({ account }) => this.ctx.storage.kv.get<string>(`vote:${account}`));
    if (votes.includes("no")) return "aborted";
    return votes.includes(undefined) ? "preparing" : "committed";
  }

  async #advance(): Promise<void> {
    const { kv } = this.ctx.storage;
    const { txnId, legs } = kv.get<Transaction>("transaction")!;
    const pending = legs.filter(({ account }) => !kv.get(`ack:${account}`));
    if (pending.length === 0) return;
    await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
    await Promise.allSettled(
      legs.map(async ({ account, delta }) => {
        if (kv.get(`vote:${account}`) || this.#outcome(legs) !== "preparing") return;
        const { vote } = await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta });
        if (!kv.get(`vote:${account}`)) kv.put(`vote:${account}`, vote);
      }),
    );
    const outcome = this.#outcome(legs);
    if (outcome === "preparing") return;
    await Promise.allSettled(
      pending.map(async ({ account }) => {
        await this.env.ACCOUNT.getByName(account)[outcome === "committed" ? "commit" : "abort"]({ txnId });
        kv.put(`ack:${account}`, true);
      }),
    );
  }
}
