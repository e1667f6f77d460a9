// A write-once SQL decision and an outbox. A watchdog alarm retries delivery with capped backoff and jitter.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

type Row = { id: string; decision: Decision | null; attempts: number };

export class TransactionCoordinator extends DurableObject<Env> {
  private sql = this.ctx.storage.sql;

  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    this.sql.exec(`
      CREATE TABLE IF NOT EXISTS txn (id TEXT PRIMARY KEY, decision TEXT, attempts INTEGER DEFAULT 0);
      CREATE TABLE IF NOT EXISTS outbox (account TEXT PRIMARY KEY)`);
  }

  async run({ txnId, legs }: Transaction) {
    const [known] = this.sql.exec<Row>("SELECT * FROM txn").toArray();
    if (known) return { outcome: known.decision ?? "preparing" };
    this.sql.exec("INSERT INTO txn (id) VALUES (?)", txnId);
    for (const { account } of legs) this.sql.exec("INSERT INTO outbox VALUES (?)", account);
    await this.ctx.storage.setAlarm(Date.now() + 10_000);

    let proposal: Decision = "committed";
    try {
      for (const { account, delta } of legs) {
        const { vote } = await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta });
        if (vote === "no") {
          proposal = "aborted";
          break;
        }
      }
    } catch {
      proposal = "aborted";
    }
    const row = this.decide(proposal);
    this.ctx.waitUntil(this.drain(row));
    return { outcome: row.decision };
  }

  override async alarm() {
    await this.drain(this.decide("aborted"));
  }

  private decide(proposal: Decision) {
    return this.sql
      .exec<Row>("UPDATE txn SET decision = coalesce(decision, ?), attempts = attempts + 1 RETURNING *", proposal)
      .one();
  }

  private pending() {
    return this.sql.exec<{ account: string }>("SELECT account FROM outbox").toArray();
  }

  private async drain({ id: txnId, decision, attempts }: Row) {
    const ceiling = Math.min(120_000, 2000 * 2 ** attempts);
    await this.ctx.storage.setAlarm(Date.now() + Math.round(ceiling * (0.5 + Math.random() / 2)));
    await Promise.allSettled(
      this.pending().map(async ({ account }) => {
        const stub = this.env.ACCOUNT.getByName(account);
        await (decision === "committed" ? stub.commit({ txnId }) : stub.abort({ txnId }));
        this.sql.exec("DELETE FROM outbox WHERE account = ?", account);
      }),
    );
    if (this.pending().length === 0) await this.ctx.storage.deleteAlarm();
  }
}
