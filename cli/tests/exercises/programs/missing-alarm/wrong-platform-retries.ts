// Mistake: delivery relies on the six automatic alarm retries, which last about two minutes. Leaves a participant in doubt.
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
  async run({ txnId, legs }: Transaction) {
    const { storage } = this.ctx;
    if (await storage.get("transaction")) return { outcome: (await storage.get<Decision>("decision")) ?? "preparing" };
    await Promise.all([storage.put("transaction", { txnId, legs }), storage.setAlarm(Date.now() + 5000)]);
    const canCommit = await Promise.all(
      legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    ).then(
      (votes) => votes.every(({ vote }) => vote === "yes"),
      () => false,
    );
    const outcome = await this.decide(canCommit ? "committed" : "aborted");
    await storage.setAlarm(Date.now() + 1);
    return { outcome };
  }

  override async alarm() {
    const { txnId, legs } = (await this.ctx.storage.get<Transaction>("transaction"))!;
    const method = (await this.decide("aborted")) === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
    if (errors.length) throw new AggregateError(errors, `Transaction ${txnId} has unacknowledged participants.`);
  }

  private async decide(proposal: Decision) {
    const decision = (await this.ctx.storage.get<Decision>("decision")) ?? proposal;
    await this.ctx.storage.put("decision", decision);
    return decision;
  }
}
