// Correct: claims and writes go into append-only SQL tables. The highest claim fences all keys. The write
// log answers retries before the fencing check. Every handler is synchronous, so each call is atomic.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type ClaimResult = { outcome: "claimed" | "fenced" };
type WriteResult = { outcome: "applied" | "duplicate"; version: number } | { outcome: "fenced" };

export class FencedResource extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(`CREATE TABLE IF NOT EXISTS claims (token INTEGER PRIMARY KEY);
      CREATE TABLE IF NOT EXISTS log (id TEXT PRIMARY KEY, key TEXT, value TEXT, version INTEGER, UNIQUE (key, version))`);
  }

  claim({ token }: { token: number }): ClaimResult {
    if (this.#stale(token)) return { outcome: "fenced" };
    this.ctx.storage.sql.exec("INSERT OR IGNORE INTO claims VALUES (?)", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    const [entry] = this.ctx.storage.sql
      .exec<Entry>("SELECT value, version FROM log WHERE key = ? ORDER BY version DESC LIMIT 1", key)
      .toArray();
    return entry ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write): WriteResult {
    const { sql } = this.ctx.storage;
    const [earlier] = sql.exec<Entry>("SELECT value, version FROM log WHERE id = ?", writeId).toArray();
    if (earlier) return { outcome: "applied", version: earlier.version };
    if (this.#stale(token)) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    sql.exec("INSERT INTO log VALUES (?, ?, ?, ?)", writeId, key, value, version);
    return { outcome: "applied", version };
  }

  #stale(token: number): boolean {
    return this.ctx.storage.sql.exec("SELECT 1 FROM claims WHERE token > ? LIMIT 1", token).toArray().length > 0;
  }
}
