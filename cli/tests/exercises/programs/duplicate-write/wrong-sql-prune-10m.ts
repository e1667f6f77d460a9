// Prunes receipts by SQLite's clock after 10 minutes, but retries can arrive for 90.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS entries (key TEXT PRIMARY KEY, value TEXT, version INTEGER)");
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS writes (id TEXT PRIMARY KEY, version, at DEFAULT (unixepoch()))");
  }

  claim({ token }: { token: number }) {
    if (token < this.#highWaterMark()) return { outcome: "fenced" };
    this.ctx.storage.kv.put("highWaterMark", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    const [entry] = this.ctx.storage.sql.exec<Entry>("SELECT value, version FROM entries WHERE key = ?", key).toArray();
    return entry ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write) {
    const { sql } = this.ctx.storage;
    sql.exec("DELETE FROM writes WHERE at < unixepoch('now', '-10 minutes')");
    // Check for a duplicate first, so that a client with a stale token still learns that its write was applied.
    const [earlier] = sql.exec<{ version: number }>("SELECT version FROM writes WHERE id = ?", writeId).toArray();
    if (earlier) return { outcome: "duplicate", version: earlier.version };
    if (token < this.#highWaterMark()) return { outcome: "fenced" };

    const version = this.read({ key }).version + 1;
    sql.exec("INSERT OR REPLACE INTO entries VALUES (?, ?, ?)", key, value, version);
    sql.exec("INSERT INTO writes (id, version) VALUES (?, ?)", writeId, version);
    return { outcome: "applied", version };
  }

  #highWaterMark(): number {
    return this.ctx.storage.kv.get<number>("highWaterMark") ?? 0;
  }
}
