// A SQL event log in which the first proposal is the decision. A view lists the participants that have not acknowledged.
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
    ctx.storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS log (seq INTEGER PRIMARY KEY, kind TEXT, data TEXT);
      CREATE VIEW IF NOT EXISTS pending AS
        SELECT json_extract(leg.value, '$.account') AS account FROM log, json_each(log.data, '$.legs') AS leg
        WHERE log.seq = 1 EXCEPT SELECT data FROM log WHERE kind = 'ack'`);
  }

  async run({ txnId, legs }: Transaction) {
    if (!this.first("begin")) {
      this.append("begin", JSON.stringify({ txnId, legs }));
      await this.ctx.storage.setAlarm(Date.now() + 6000);
      const votes = await Promise.allSettled(
        legs.map(async ({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      const canCommit = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes");
      this.append("proposal", canCommit ? "committed" : "aborted");
      await this.deliver();
    }
    return { outcome: this.first("proposal") ?? "preparing" };
  }

  override async alarm() {
    if (!this.first("proposal")) this.append("proposal", "aborted");
    await this.deliver();
  }

  private async deliver() {
    const { txnId } = JSON.parse(this.first("begin")!) as Transaction;
    const decision = this.first("proposal") as Decision;
    const pending = this.ctx.storage.sql.exec<{ account: string }>("SELECT account FROM pending").toArray();
    if (pending.length === 0) return;
    await this.ctx.storage.setAlarm(Date.now() + 30_000);
    await Promise.allSettled(
      pending.map(async ({ account }) => {
        const stub = this.env.ACCOUNT.getByName(account);
        await (decision === "committed" ? stub.commit({ txnId }) : stub.abort({ txnId }));
        this.append("ack", account);
      }),
    );
  }

  private append(kind: string, data: string) {
    this.ctx.storage.sql.exec("INSERT INTO log (kind, data) VALUES (?, ?)", kind, data);
  }

  private first(kind: string): string | undefined {
    return this.ctx.storage.sql
      .exec<{ data: string }>("SELECT data FROM log WHERE kind = ? ORDER BY seq LIMIT 1", kind)
      .toArray()[0]?.data;
  }
}
