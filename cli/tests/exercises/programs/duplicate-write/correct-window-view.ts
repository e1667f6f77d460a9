// An append-only SQL log. A view derives each version with a window function.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS fence (id INTEGER PRIMARY KEY, token INTEGER);
      CREATE TABLE IF NOT EXISTS log (seq INTEGER PRIMARY KEY, id TEXT UNIQUE, key TEXT, value TEXT);
      CREATE INDEX IF NOT EXISTS log_key ON log (key, seq);
      CREATE VIEW IF NOT EXISTS history AS
        SELECT id, key, value, row_number() OVER (PARTITION BY key ORDER BY seq) AS version FROM log`);
  }

  claim({ token }: { token: number }) {
    const accepted = this.#first(
      "INSERT INTO fence VALUES (1, ?) ON CONFLICT (id) DO UPDATE SET token = excluded.token WHERE excluded.token >= fence.token RETURNING token",
      token,
    );
    return { outcome: accepted ? "claimed" : "fenced" };
  }

  read({ key }: { key: string }): Entry {
    const latest = this.#first<Entry>(
      "SELECT value, version FROM history WHERE key = ? ORDER BY version DESC LIMIT 1",
      key,
    );
    return latest ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write) {
    const inserted = this.#first(
      "INSERT OR IGNORE INTO log (id, key, value) SELECT ?, ?, ? WHERE NOT EXISTS (SELECT 1 FROM fence WHERE token > ?) RETURNING seq",
      writeId,
      key,
      value,
      token,
    );
    const row = this.#first<{ version: number }>("SELECT version FROM history WHERE key = ? AND id = ?", key, writeId);
    return row ? { outcome: inserted ? "applied" : "duplicate", version: row.version } : { outcome: "fenced" };
  }

  #first<T extends Record<string, SqlStorageValue>>(query: string, ...bindings: SqlStorageValue[]): T | undefined {
    return this.ctx.storage.sql.exec<T>(query, ...bindings).toArray()[0];
  }
}
