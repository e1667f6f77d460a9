// Mistake: the decision stays in memory until the first delivery round ends, so a crash loses it. Violates agreement.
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
  private decision = this.ctx.storage.kv.get<Decision>("decision");

  async run({ txnId, legs }: Transaction) {
    if (!this.ctx.storage.kv.get("transaction")) {
      this.ctx.storage.kv.put("transaction", { txnId, legs });
      await this.ctx.storage.setAlarm(Date.now() + 5000);
      const votes = await Promise.allSettled(
        legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      this.decision ??= votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes")
        ? "committed"
        : "aborted";
      await this.broadcast();
    }
    return { outcome: this.decision ?? "preparing" };
  }

  override async alarm() {
    this.decision ??= "aborted";
    await this.broadcast();
  }

  private async broadcast() {
    const { storage } = this.ctx;
    const { txnId, legs } = storage.kv.get<Transaction>("transaction")!;
    await storage.setAlarm(Date.now() + 30_000);
    const method = this.decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    storage.kv.put("decision", this.decision);
    if (results.every(({ status }) => status === "fulfilled")) await storage.deleteAlarm();
  }
}
