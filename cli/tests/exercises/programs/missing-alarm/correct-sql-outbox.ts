// Correct: each participant enters a durable outbox, with an alarm, before its prepare leaves. A conditional
// update makes the first decision final and stops further prepares. The alarm retries each row until the
// participant acknowledges.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 60_000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

export class TransactionCoordinator extends DurableObject<Env> {
  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS txn (decision TEXT)");
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS outbox (account TEXT PRIMARY KEY, txnId TEXT)");
  }

  async run({ txnId, legs }: Transaction): Promise<{ outcome: Decision | "preparing" }> {
    const { sql } = this.ctx.storage;
    if (this.#row()) return { outcome: this.#row()?.decision ?? "preparing" };
    sql.exec("INSERT INTO txn VALUES (NULL)");
    await this.ctx.storage.setAlarm(Date.now() + RETRY_MS + 20 * legs.length);
    for (const { account, delta } of legs) {
      if (this.#row()?.decision) break;
      sql.exec("INSERT INTO outbox VALUES (?, ?)", account, txnId);
      try {
        const { vote } = await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta });
        if (vote === "no") this.#decide("aborted");
      } catch {
        this.#decide("aborted");
      }
    }
    const outcome = this.#decide("committed");
    await this.ctx.storage.setAlarm(Date.now() + 1);
    return { outcome };
  }

  override async alarm(): Promise<void> {
    const { sql } = this.ctx.storage;
    const method = this.#decide("aborted") === "committed" ? "commit" : "abort";
    const pending = sql.exec<{ account: string; txnId: string }>("SELECT * FROM outbox").toArray();
    if (pending.length === 0) return;
    await this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
    await Promise.allSettled(
      pending.map(async ({ account, txnId }) => {
        await this.env.ACCOUNT.getByName(account)[method]({ txnId });
        sql.exec("DELETE FROM outbox WHERE account = ?", account);
      }),
    );
  }

  #row(): { decision: Decision | null } | undefined {
    return this.ctx.storage.sql.exec<{ decision: Decision | null }>("SELECT decision FROM txn").toArray()[0];
  }

  #decide(proposal: Decision): Decision {
    return this.ctx.storage.sql
      .exec<{ decision: Decision }>("UPDATE txn SET decision = COALESCE(decision, ?) RETURNING decision", proposal)
      .one().decision;
  }
}
