// Mistake: run returns its own proposal even if the alarm decided first. Violates agreement.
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
  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS txn (body TEXT, decision TEXT)");
  }

  async run({ txnId, legs }: Transaction) {
    const { sql } = this.ctx.storage;
    const [known] = sql.exec<{ decision: Decision | null }>("SELECT decision FROM txn").toArray();
    if (known) return { outcome: known.decision ?? "preparing" };
    sql.exec("INSERT INTO txn VALUES (?, NULL)", JSON.stringify({ txnId, legs }));
    await this.ctx.storage.setAlarm(Date.now() + 5000);
    const votes = await Promise.allSettled(
      legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    );
    const outcome = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes")
      ? "committed"
      : "aborted";
    await this.settle(outcome);
    return { outcome };
  }

  override alarm() {
    return this.settle("aborted");
  }

  private async settle(proposal: Decision) {
    const { body, decision } = this.ctx.storage.sql
      .exec<{ body: string; decision: Decision }>(
        "UPDATE txn SET decision = coalesce(decision, ?) RETURNING *",
        proposal,
      )
      .one();
    const { txnId, legs } = JSON.parse(body) as Transaction;
    await this.ctx.storage.setAlarm(Date.now() + 30_000);
    const method = decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.every(({ status }) => status === "fulfilled")) await this.ctx.storage.deleteAlarm();
  }
}
