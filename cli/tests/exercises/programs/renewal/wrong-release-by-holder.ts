// Mistake: release matches the holder name instead of the fencing token. Violates mutual exclusion.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

export class LeaseAuthority extends DurableObject {
  readonly #sql = this.ctx.storage.sql;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    this.#sql.exec(
      "CREATE TABLE IF NOT EXISTS grants (token INTEGER PRIMARY KEY AUTOINCREMENT, holder TEXT, expires INTEGER)",
    );
  }

  acquire({ holder, ttlMs }: Acquire) {
    return this.ctx.storage.transactionSync(() => {
      this.#sql.exec("DELETE FROM grants WHERE expires < ?", Date.now());
      if (this.#sql.exec("SELECT 1 FROM grants").toArray().length) return { outcome: "held" };
      const { token } = this.#sql
        .exec<{ token: number }>(
          "INSERT INTO grants (holder, expires) VALUES (?, ?) RETURNING token",
          holder,
          Date.now() + ttlMs,
        )
        .one();
      return { outcome: "granted", token };
    });
  }

  renew({ token, ttlMs }: Renew) {
    const rows = this.#sql
      .exec("UPDATE grants SET expires = max(expires, ?) WHERE token = ? RETURNING token", Date.now() + ttlMs, token)
      .toArray();
    return rows.length ? { outcome: "renewed", token } : { outcome: "lost" };
  }

  release({ holder }: Release) {
    const rows = this.#sql.exec("DELETE FROM grants WHERE holder = ? RETURNING token", holder).toArray();
    return { outcome: rows.length ? "released" : "lost" };
  }
}
