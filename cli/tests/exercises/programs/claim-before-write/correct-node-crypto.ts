// Imports from Node, stores a digest of each write ID, and marks its methods as retryable.
import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";
import assert from "node:assert";
import { createHash } from "node:crypto";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  static {
    retryable(this.prototype.claim, this.prototype.write);
  }

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS entries (key TEXT PRIMARY KEY, value TEXT, version INTEGER)");
    ctx.storage.sql.exec("CREATE TABLE IF NOT EXISTS writes (id TEXT PRIMARY KEY, version INTEGER)");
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
    assert.ok(token > 0);
    const id = createHash("sha256").update(writeId).digest("hex");
    // Check for a duplicate first, so that a client with a stale token still learns that its write was applied.
    const [earlier] = sql.exec<{ version: number }>("SELECT version FROM writes WHERE id = ?", id).toArray();
    if (earlier) return { outcome: "duplicate", version: earlier.version };
    if (token < this.#highWaterMark()) return { outcome: "fenced" };

    const version = this.read({ key }).version + 1;
    sql.exec("INSERT OR REPLACE INTO entries VALUES (?, ?, ?)", key, value, version);
    sql.exec("INSERT INTO writes VALUES (?, ?)", id, version);
    return { outcome: "applied", version };
  }

  #highWaterMark(): number {
    return this.ctx.storage.kv.get<number>("highWaterMark") ?? 0;
  }
}
