// Mistake: the high-water mark is stored and compared as text, so "9" sorts above "10". Violates fencing and availability.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS settings (name TEXT PRIMARY KEY, value TEXT);
      CREATE TABLE IF NOT EXISTS writes (id TEXT PRIMARY KEY, key TEXT, value TEXT, version INTEGER);
      CREATE INDEX IF NOT EXISTS by_key ON writes (key, version)`);
  }

  claim({ token }: { token: number }) {
    if (this.isStale(token)) return { outcome: "fenced" };
    this.ctx.storage.sql.exec("REPLACE INTO settings VALUES ('fence', ?)", String(token));
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    const [entry] = this.ctx.storage.sql
      .exec<Entry>("SELECT value, version FROM writes WHERE key = ? ORDER BY version DESC LIMIT 1", key)
      .toArray();
    return entry ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write) {
    const { sql } = this.ctx.storage;
    const [earlier] = sql.exec<{ version: number }>("SELECT version FROM writes WHERE id = ?", writeId).toArray();
    if (earlier) return { outcome: "duplicate", version: earlier.version };
    if (this.isStale(token)) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    sql.exec("INSERT INTO writes VALUES (?, ?, ?, ?)", writeId, key, value, version);
    return { outcome: "applied", version };
  }

  private isStale(token: number) {
    return (
      this.ctx.storage.sql.exec("SELECT 1 FROM settings WHERE name = 'fence' AND value > ?", String(token)).toArray()
        .length > 0
    );
  }
}
