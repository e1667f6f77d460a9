// Concurrent runs share one promise, and prepare retries with backoff. transactionSync() makes the first decision final.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

function* backoff(attempts: number) {
  for (let attempt = 0; attempt < attempts; attempt++) yield Math.ceil(100 * 2 ** attempt * (1 + Math.random()));
}

export class TransactionCoordinator extends DurableObject<Env> {
  #flight: Promise<Decision> | undefined;

  async run(transaction: Transaction) {
    const decision = this.ctx.storage.kv.get<Decision>("decision");
    return { outcome: decision ?? (await (this.#flight ??= this.#execute(transaction))) };
  }

  override async alarm() {
    await this.#finish("aborted");
  }

  async #execute({ txnId, legs }: Transaction) {
    this.ctx.storage.kv.put("transaction", { txnId, legs });
    await this.ctx.storage.setAlarm(Date.now() + 15_000);
    const votes = await Promise.all(legs.map(({ account, delta }) => this.#vote(account, txnId, delta)));
    return this.#finish(votes.every(Boolean) ? "committed" : "aborted");
  }

  async #vote(account: string, txnId: string, delta: number) {
    for (const delay of backoff(3)) {
      try {
        return (await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })).vote === "yes";
      } catch {
        await scheduler.wait(delay);
      }
    }
    return false;
  }

  async #finish(proposal: Decision) {
    const { storage } = this.ctx;
    const decision = storage.transactionSync(() => {
      if (!storage.kv.get("decision")) storage.kv.put("decision", proposal);
      return storage.kv.get<Decision>("decision")!;
    });
    const { txnId, legs } = storage.kv.get<Transaction>("transaction")!;
    await storage.setAlarm(Date.now() + 40_000);
    const method = decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(async ({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.every(({ status }) => status === "fulfilled")) await storage.deleteAlarm();
    return decision;
  }
}
