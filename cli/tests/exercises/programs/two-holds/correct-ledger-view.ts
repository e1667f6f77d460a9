// A SQL ledger with one row per transaction. A view derives the balance and the available amount.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

export class Account extends DurableObject {
  #sql = this.ctx.storage.sql;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    this.#sql.exec(`
      CREATE TABLE IF NOT EXISTS ledger (id TEXT UNIQUE, delta INTEGER NOT NULL, state TEXT NOT NULL);
      CREATE VIEW IF NOT EXISTS totals AS SELECT
        coalesce(sum(delta) FILTER (WHERE state = 'committed'), 0) AS balance,
        coalesce(sum(delta) FILTER (WHERE state = 'committed' OR (state = 'held' AND delta < 0)), 0) AS available
      FROM ledger`);
  }

  open({ balance }: { balance: number }) {
    this.#sql.exec("INSERT INTO ledger VALUES (NULL, ?, 'committed')", balance);
    return { outcome: "opened" };
  }

  read() {
    return this.#sql.exec<{ balance: number }>("SELECT balance FROM totals").one();
  }

  prepare({ txnId, delta }: Prepare) {
    this.#sql.exec(
      "INSERT OR IGNORE INTO ledger SELECT ?1, ?2, CASE WHEN ?2 >= 0 OR available + ?2 >= 0 THEN 'held' ELSE 'aborted' END FROM totals",
      txnId,
      delta,
    );
    const { state } = this.#sql.exec("SELECT state FROM ledger WHERE id = ?", txnId).one();
    return { vote: state === "aborted" ? "no" : "yes" };
  }

  commit({ txnId }: Txn) {
    this.#sql.exec("UPDATE ledger SET state = 'committed' WHERE id = ? AND state = 'held'", txnId);
    return { outcome: "committed" };
  }

  abort({ txnId }: Txn) {
    this.#sql.exec(
      "INSERT INTO ledger VALUES (?, 0, 'aborted') ON CONFLICT (id) DO UPDATE SET state = 'aborted'",
      txnId,
    );
    return { outcome: "aborted" };
  }
}
