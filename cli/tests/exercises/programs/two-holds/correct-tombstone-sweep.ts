// Holds never expire. An alarm uses SQL date functions to delete tombstones two hours after the decision.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

export class Account extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(
      "CREATE TABLE IF NOT EXISTS tombstones (id TEXT PRIMARY KEY, at TEXT DEFAULT CURRENT_TIMESTAMP)",
    );
  }

  open({ balance }: { balance: number }) {
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read() {
    return { balance: this.ctx.storage.kv.get<number>("balance") ?? 0 };
  }

  prepare({ txnId, delta }: Prepare) {
    const { kv, sql } = this.ctx.storage;
    if (sql.exec("SELECT 1 FROM tombstones WHERE id = ?", txnId).toArray().length) return { vote: "no" };
    if (kv.get(`hold:${txnId}`) !== undefined) return { vote: "yes" };
    const available = Iterator.from(kv.list<number>({ prefix: "hold:" })).reduce(
      (sum, [, held]) => sum + Math.min(held, 0),
      this.read().balance,
    );
    if (delta < 0 && -delta > available) return { vote: "no" };
    kv.put(`hold:${txnId}`, delta);
    return { vote: "yes" };
  }

  async commit({ txnId }: Txn) {
    const { kv } = this.ctx.storage;
    kv.put("balance", this.read().balance + (kv.get<number>(`hold:${txnId}`) ?? 0));
    await this.#bury(txnId);
    return { outcome: "committed" };
  }

  async abort({ txnId }: Txn) {
    await this.#bury(txnId);
    return { outcome: "aborted" };
  }

  override async alarm() {
    const { sql } = this.ctx.storage;
    sql.exec("DELETE FROM tombstones WHERE at < datetime('now', '-2 hours')");
    if (sql.exec("SELECT 1 FROM tombstones LIMIT 1").toArray().length) await this.#scheduleSweep();
  }

  async #bury(txnId: string) {
    this.ctx.storage.kv.delete(`hold:${txnId}`);
    this.ctx.storage.sql.exec("INSERT OR IGNORE INTO tombstones (id) VALUES (?)", txnId);
    if ((await this.ctx.storage.getAlarm()) === null) await this.#scheduleSweep();
  }

  #scheduleSweep() {
    return this.ctx.storage.setAlarm(Date.now() + 125 * 60_000);
  }
}
