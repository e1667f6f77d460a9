// Mistake: a trigger keeps only the latest 100 receipts. Violates idempotency.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }) {
    if (token < (this.ctx.storage.kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };
    this.ctx.storage.kv.put("fence", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS receipts (seq INTEGER PRIMARY KEY, id TEXT UNIQUE, version INTEGER);
      CREATE TRIGGER IF NOT EXISTS cap_receipts AFTER INSERT ON receipts
        BEGIN DELETE FROM receipts WHERE seq <= NEW.seq - 100; END;`);
  }

  write({ token, writeId, key, value }: Write) {
    const { kv, sql } = this.ctx.storage;
    const [receipt] = sql.exec<{ version: number }>("SELECT version FROM receipts WHERE id = ?", writeId).toArray();
    if (receipt) return { outcome: "duplicate", version: receipt.version };
    if (token < (kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    this.ctx.storage.transactionSync(() => {
      kv.put(`entry:${key}`, { value, version });
      sql.exec("INSERT INTO receipts (id, version) VALUES (?, ?)", writeId, version);
    });
    return { outcome: "applied", version };
  }
}
