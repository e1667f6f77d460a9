// Correct: the balance and held debits are sums over one ledger row per transaction. Every method is
// synchronous, so it is atomic. Settled rows are permanent tombstones.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";

type Prepare = { txnId: string; delta: number };

export class Account extends DurableObject {
  open({ balance }: { balance: number }): { outcome: "opened" } {
    const { sql } = this.ctx.storage;
    sql.exec("CREATE TABLE ledger (id TEXT UNIQUE, delta INTEGER NOT NULL, state TEXT NOT NULL)");
    sql.exec("INSERT INTO ledger VALUES (NULL, ?, 'committed')", balance);
    return { outcome: "opened" };
  }

  read(): { balance: number } {
    return { balance: this.#sum("state = 'committed'") };
  }

  prepare({ txnId, delta }: Prepare): { vote: "yes" | "no" } {
    const { sql } = this.ctx.storage;
    const [row] = sql.exec<{ state: string }>("SELECT state FROM ledger WHERE id = ?", txnId).toArray();
    if (row) return { vote: row.state === "aborted" ? "no" : "yes" };
    if (this.#sum("state = 'committed' OR (state = 'held' AND delta < 0)") + delta < 0) return { vote: "no" };
    sql.exec("INSERT INTO ledger VALUES (?, ?, 'held')", txnId, delta);
    return { vote: "yes" };
  }

  commit({ txnId }: { txnId: string }): { outcome: Decision } {
    this.ctx.storage.sql.exec("UPDATE ledger SET state = 'committed' WHERE id = ?", txnId);
    return { outcome: "committed" };
  }

  abort({ txnId }: { txnId: string }): { outcome: Decision } {
    this.ctx.storage.sql.exec("INSERT OR REPLACE INTO ledger VALUES (?, 0, 'aborted')", txnId);
    return { outcome: "aborted" };
  }

  #sum(condition: string): number {
    return this.ctx.storage.sql.exec<{ n: number }>(`SELECT SUM(delta) AS n FROM ledger WHERE ${condition}`).one().n;
  }
}
