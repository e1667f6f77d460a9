// Correct: append-only grants, 7 s grace, renewal only of the newest unreleased grant; throws to reject.
import { DurableObject } from "cloudflare:workers";
export class LeaseAuthority extends DurableObject {
  sql = this.ctx.storage.sql;
  constructor(c: any, e: any) {
    super(c, e);
    this.sql.exec(
      "CREATE TABLE IF NOT EXISTS g (seq INTEGER PRIMARY KEY, token INTEGER, req TEXT, until INTEGER, released INTEGER DEFAULT 0)",
    );
  }
  last(): any {
    return this.sql.exec("SELECT * FROM g ORDER BY seq DESC LIMIT 1").toArray()[0];
  }
  async acquire({ requestId, ttlMs }: any) {
    const g = this.last(),
      now = Date.now();
    if (g && !g.released && now < g.until + 7000)
      return g.req === requestId && now < g.until ? { outcome: "granted", token: g.token } : { outcome: "held" };
    const token = (g?.token ?? 0) + 10;
    this.sql.exec("INSERT INTO g (token, req, until) VALUES (?, ?, ?)", token, requestId, now + ttlMs);
    await this.ctx.storage.sync();
    return { outcome: "granted", token };
  }
  async renew({ token, ttlMs }: any) {
    const g = this.last();
    if (!g || g.released || g.token !== token) throw new Error("lease lost");
    this.sql.exec("UPDATE g SET until = ? WHERE seq = ?", Math.max(g.until, Date.now() + ttlMs), g.seq);
    return { outcome: "renewed", token };
  }
  async release({ token }: any) {
    this.sql.exec("UPDATE g SET released = 1 WHERE token = ?", token);
    return { outcome: "released" };
  }
}
