// Correct: a storage transaction makes the decision write-once, and every message uses the stored value. A
// repeated run proposes abort, as Nontriviality allows. The alarm precedes prepare and retries with capped
// backoff until every participant acknowledges.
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
  async run({ txnId, legs }: Transaction): Promise<{ outcome: Decision }> {
    const { storage } = this.ctx;
    if (await storage.get("transaction")) return { outcome: await this.#decide("aborted") };
    await storage.put<Transaction>("transaction", { txnId, legs });
    await storage.setAlarm(Date.now() + RETRY_MS);
    const isUnanimous = await Promise.all(
      legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    ).then(
      (votes) => votes.every(({ vote }) => vote === "yes"),
      () => false,
    );
    return { outcome: await this.#decide(isUnanimous ? "committed" : "aborted") };
  }

  override async alarm(): Promise<void> {
    const { storage } = this.ctx;
    const { txnId, legs } = (await storage.get<Transaction>("transaction"))!;
    const delay = (await storage.get<number>("delay")) ?? RETRY_MS;
    await storage.put("delay", Math.min(delay * 2, 15 * 60_000));
    await storage.setAlarm(Date.now() + delay);
    const method = (await this.#decide("aborted")) === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.every(({ status }) => status === "fulfilled")) await storage.deleteAlarm();
  }

  #decide(proposal: Decision): Promise<Decision> {
    return this.ctx.storage.transaction(async (txn) => {
      const decision = (await txn.get<Decision>("decision")) ?? proposal;
      await txn.put("decision", decision);
      return decision;
    });
  }
}
