// One SQL row, changed by conditional updates. SQLite date functions supply the time.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

const NOW = "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)";

export class LeaseAuthority extends DurableObject {
  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS lease (id INTEGER PRIMARY KEY, token INTEGER, released INTEGER, expires INTEGER);
      INSERT OR IGNORE INTO lease VALUES (1, 0, 1, 0)`);
  }

  acquire({ ttlMs }: Acquire) {
    const token = this.update(
      `SET token = token + 1, released = 0, expires = ${NOW} + ? WHERE released OR expires < ${NOW}`,
      ttlMs,
    );
    return token === undefined ? { outcome: "held" } : { outcome: "granted", token };
  }

  renew({ token, ttlMs }: Renew) {
    const renewed = this.update(
      `SET expires = max(expires, ${NOW} + ?) WHERE token = ? AND NOT released`,
      ttlMs,
      token,
    );
    return renewed === undefined ? { outcome: "lost" } : { outcome: "renewed", token };
  }

  release({ token }: Release) {
    return { outcome: this.update("SET released = 1 WHERE token = ?", token) === undefined ? "lost" : "released" };
  }

  private update(clause: string, ...bindings: number[]): number | undefined {
    return this.ctx.storage.sql
      .exec<{ token: number }>(`UPDATE lease ${clause} RETURNING token`, ...bindings)
      .toArray()[0]?.token;
  }
}
