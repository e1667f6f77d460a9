// Correct: a SQL receipt commits with each write and answers retries before the fencing check. An alarm
// deletes receipts after 125 minutes, which exceeds an hour of retries plus 30 minutes of message delay.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type ClaimResult = { outcome: "claimed" | "fenced" };
type WriteResult = { outcome: "applied" | "duplicate"; version: number } | { outcome: "fenced" };

export class FencedResource extends DurableObject {
  static readonly RETENTION_MS: number = 125 * 60_000;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    ctx.storage.sql.exec(
      "CREATE TABLE IF NOT EXISTS receipts (id TEXT PRIMARY KEY, version INTEGER, expiresAt INTEGER)",
    );
  }

  async alarm(): Promise<void> {
    const { sql } = this.ctx.storage;
    sql.exec("DELETE FROM receipts WHERE expiresAt <= ?", Date.now());
    const { due } = sql.exec<{ due: number | null }>("SELECT min(expiresAt) AS due FROM receipts").one();
    if (due !== null) await this.ctx.storage.setAlarm(due);
  }

  claim({ token }: { token: number }): ClaimResult {
    if (token < this.#mark()) return { outcome: "fenced" };
    this.ctx.storage.kv.put("mark", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  async write({ token, writeId, key, value }: Write): Promise<WriteResult> {
    const { kv, sql } = this.ctx.storage;
    const [earlier] = sql.exec<{ version: number }>("SELECT version FROM receipts WHERE id = ?", writeId).toArray();
    if (earlier) return { outcome: "duplicate", version: earlier.version };
    if (token < this.#mark()) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    kv.put<Entry>(`entry:${key}`, { value, version });
    const expiresAt = Date.now() + FencedResource.RETENTION_MS;
    sql.exec("INSERT INTO receipts VALUES (?, ?, ?)", writeId, version, expiresAt);
    if ((await this.ctx.storage.getAlarm()) === null) await this.ctx.storage.setAlarm(expiresAt);
    return { outcome: "applied", version };
  }

  #mark(): number {
    return this.ctx.storage.kv.get<number>("mark") ?? 0;
  }
}
