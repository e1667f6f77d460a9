// Mistake: tombstone retention starts when the row is created, instead of at the decision. Violates final decision.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

export class Account extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    this.query("CREATE TABLE IF NOT EXISTS txns (id TEXT PRIMARY KEY, delta INTEGER, held INTEGER, created INTEGER)");
  }

  open({ balance }: { balance: number }) {
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read() {
    return { balance: this.ctx.storage.kv.get<number>("balance") ?? 0 };
  }

  prepare({ txnId, delta }: Prepare) {
    this.query("DELETE FROM txns WHERE NOT held AND created < unixepoch('now', '-3 hours')");
    const [known] = this.query("SELECT held FROM txns WHERE id = ?", txnId);
    if (known) return { vote: known.held ? "yes" : "no" };
    const debits = this.query("SELECT total(delta) AS debits FROM txns WHERE held AND delta < 0")[0]?.debits ?? 0;
    if (delta < 0 && this.read().balance + debits + delta < 0) return { vote: "no" };
    this.query("INSERT INTO txns VALUES (?, ?, 1, unixepoch())", txnId, delta);
    return { vote: "yes" };
  }

  commit({ txnId }: Txn) {
    const [hold] = this.query("UPDATE txns SET held = 0 WHERE id = ? AND held RETURNING delta", txnId);
    if (hold) this.ctx.storage.kv.put("balance", this.read().balance + Number(hold.delta));
    return { outcome: "committed" };
  }

  abort({ txnId }: Txn) {
    this.query("INSERT INTO txns VALUES (?, 0, 0, unixepoch()) ON CONFLICT (id) DO UPDATE SET held = 0", txnId);
    return { outcome: "aborted" };
  }

  private query(text: string, ...bindings: SqlStorageValue[]) {
    return this.ctx.storage.sql.exec<Record<string, number>>(text, ...bindings).toArray();
  }
}
