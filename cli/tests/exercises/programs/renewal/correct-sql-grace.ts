// Correct: only the newest unreleased grant can renew, even after expiry. AUTOINCREMENT never reuses a
// fencing token. The 7-second grace period plus a 2-second clock step stays under 10 seconds. A retried
// acquire is treated as new.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };
type Result = { outcome: "granted" | "renewed"; token: number } | { outcome: "held" | "lost" | "released" };
type Grant = { holder: string; token: number; expiresAt: number };

export class LeaseAuthority extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(
      "CREATE TABLE IF NOT EXISTS lease (token INTEGER PRIMARY KEY AUTOINCREMENT, holder TEXT, expiresAt INTEGER)",
    );
  }

  acquire({ holder, ttlMs }: Acquire): Result {
    const { sql } = this.ctx.storage;
    sql.exec("DELETE FROM lease WHERE expiresAt + 7000 <= ?", Date.now());
    if (sql.exec("SELECT 1 FROM lease").toArray().length) return { outcome: "held" };
    const { token } = sql
      .exec<Grant>("INSERT INTO lease (holder, expiresAt) VALUES (?, ?) RETURNING *", holder, Date.now() + ttlMs)
      .one();
    return { outcome: "granted", token };
  }

  renew({ token, ttlMs }: Renew): Result {
    const rows = this.ctx.storage.sql
      .exec("UPDATE lease SET expiresAt = max(expiresAt, ?) WHERE token = ? RETURNING token", Date.now() + ttlMs, token)
      .toArray();
    return rows.length ? { outcome: "renewed", token } : { outcome: "lost" };
  }

  release({ token }: Release): Result {
    this.ctx.storage.sql.exec("DELETE FROM lease WHERE token = ?", token);
    return { outcome: "released" };
  }
}
