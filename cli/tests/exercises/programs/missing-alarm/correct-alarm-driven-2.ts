// run only persists the transaction. The alarm runs both phases, and alarm handlers never overlap.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

export class TransactionCoordinator extends DurableObject<Env> {
  async run(transaction: Transaction) {
    const { storage } = this.ctx;
    if (!storage.kv.get("transaction")) {
      storage.kv.put("transaction", transaction);
      await storage.setAlarm(Date.now());
    }
    return { outcome: storage.kv.get<Decision>("decision") ?? "preparing" };
  }

  override async alarm() {
    const { storage } = this.ctx;
    const { txnId, legs } = storage.kv.get<Transaction>("transaction")!;
    let decision = storage.kv.get<Decision>("decision");
    if (!decision) {
      const votes = await Promise.allSettled(
        legs.map(async ({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      decision = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes")
        ? "committed"
        : "aborted";
      storage.kv.put("decision", decision);
    }
    const method = decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(async ({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.some(({ status }) => status === "rejected")) await storage.setAlarm(Date.now() + 45_000);
  }
}
