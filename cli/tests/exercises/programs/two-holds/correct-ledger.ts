// Correct: a SQL ledger; available is committed rows plus held debits; no votes are sticky.
import { DurableObject } from "cloudflare:workers";
export class Account extends DurableObject {
  sql = this.ctx.storage.sql;
  constructor(c: any, e: any) {
    super(c, e);
    this.sql.exec("CREATE TABLE IF NOT EXISTS t (id TEXT PRIMARY KEY, delta INTEGER, state TEXT, at INTEGER)");
  }
  sum(w: string) {
    return this.sql.exec<any>(`SELECT COALESCE(SUM(delta), 0) n FROM t WHERE ${w}`).one().n;
  }
  async open({ balance }: any) {
    this.sql.exec("INSERT INTO t VALUES (NULL, ?, 'c', 0)", balance);
    return { outcome: "opened" };
  }
  async read() {
    return { balance: this.sum("state = 'c'") };
  }
  async prepare({ txnId, delta }: any) {
    const t = this.sql.exec<any>("SELECT state FROM t WHERE id = ?", txnId).toArray()[0];
    if (t) return { vote: t.state === "a" ? "no" : "yes" };
    const ok = delta >= 0 || this.sum("state = 'c' OR (state = 'h' AND delta < 0)") + delta >= 0;
    this.sql.exec("INSERT INTO t VALUES (?, ?, ?, ?)", txnId, delta, ok ? "h" : "a", Date.now());
    if (!ok) throw new Error("insufficient funds");
    return { vote: "yes" };
  }
  async commit({ txnId }: any) {
    this.sql.exec("UPDATE t SET state = 'c' WHERE id = ?", txnId);
    return { outcome: "committed" };
  }
  async abort({ txnId }: any) {
    this.sql.exec("INSERT INTO t VALUES (?, 0, 'a', ?) ON CONFLICT (id) DO UPDATE SET state = 'a'", txnId, Date.now());
    return { outcome: "aborted" };
  }
}
