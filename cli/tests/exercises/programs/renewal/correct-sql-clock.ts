// Reads the time only from SQLite.
import { DurableObject } from "cloudflare:workers";

const NOW = "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)";

export class LeaseAuthority extends DurableObject {
  #sql = this.ctx.storage.sql;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    this.#sql.exec(`
      CREATE TABLE IF NOT EXISTS grants (token INTEGER PRIMARY KEY AUTOINCREMENT, expires_at INTEGER);
      CREATE VIEW IF NOT EXISTS active AS
        SELECT token FROM grants WHERE token = (SELECT max(token) FROM grants) AND expires_at > ${NOW}`);
  }

  acquire({ ttlMs }: { ttlMs: number }) {
    if (this.#sql.exec("SELECT * FROM active").toArray().length > 0) return { outcome: "held" };
    const { token } = this.#sql
      .exec(`INSERT INTO grants (expires_at) VALUES (${NOW} + ?) RETURNING token`, ttlMs)
      .one();
    return { outcome: "granted", token };
  }

  renew({ token, ttlMs }: { token: number; ttlMs: number }) {
    return this.#update(token, `max(expires_at, ${NOW} + ${ttlMs})`)
      ? { outcome: "renewed", token }
      : { outcome: "lost" };
  }

  release({ token }: { token: number }) {
    return { outcome: this.#update(token, "0") ? "released" : "lost" };
  }

  #update(token: number, expiry: string): boolean {
    this.#sql.exec(`UPDATE grants SET expires_at = ${expiry} WHERE token = ? AND token IN active`, token);
    return this.#sql.exec("SELECT changes() AS count").one().count === 1;
  }
}
