// A SQL write log. One trigger rejects stale tokens, and another maintains the current values.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS claims (token INTEGER PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS log (id TEXT PRIMARY KEY, token INTEGER, key TEXT, value TEXT, version INTEGER);
  CREATE TABLE IF NOT EXISTS entries (key TEXT PRIMARY KEY, value TEXT, version INTEGER);
  CREATE VIEW IF NOT EXISTS fence AS SELECT coalesce(max(token), 0) AS token FROM claims;
  CREATE TRIGGER IF NOT EXISTS reject_stale BEFORE INSERT ON log WHEN NEW.token < (SELECT token FROM fence)
    BEGIN SELECT RAISE(ABORT, 'stale fencing token'); END;
  CREATE TRIGGER IF NOT EXISTS materialize AFTER INSERT ON log
    BEGIN INSERT OR REPLACE INTO entries VALUES (NEW.key, NEW.value, NEW.version); END;`;

export class FencedResource extends DurableObject {
  private sql = this.ctx.storage.sql;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    this.sql.exec(SCHEMA.trim());
  }

  claim({ token }: { token: number }) {
    if (token < this.sql.exec<{ token: number }>("SELECT token FROM fence").one().token) return { outcome: "fenced" };
    this.sql.exec("INSERT OR IGNORE INTO claims VALUES (?)", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return (
      this.sql.exec<Entry>("SELECT value, version FROM entries WHERE key = ?", key).toArray()[0] ?? {
        value: null,
        version: 0,
      }
    );
  }

  write({ token, writeId, key, value }: Write) {
    const [earlier] = this.sql.exec<{ version: number }>("SELECT version FROM log WHERE id = ?", writeId).toArray();
    if (earlier) return { outcome: "duplicate", version: earlier.version };
    const version = this.read({ key }).version + 1;
    try {
      this.sql.exec("INSERT INTO log VALUES (?, ?, ?, ?, ?)", writeId, token, key, value, version);
    } catch (error) {
      if (String(error).includes("stale fencing token")) return { outcome: "fenced" };
      throw error;
    }
    return { outcome: "applied", version };
  }
}
