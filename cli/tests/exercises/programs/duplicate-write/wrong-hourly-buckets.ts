// Mistake: write checks only the current and previous hourly buckets, which can cover just 60 minutes. Violates idempotency.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }) {
    if (token < (this.ctx.storage.kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };
    this.ctx.storage.kv.put("fence", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write) {
    const { kv } = this.ctx.storage;
    const hour = Math.floor(Date.now() / 3_600_000);
    for (const bucket of [hour, hour - 1]) {
      const version = kv.get<number>(`receipt:${bucket}:${writeId}`);
      if (version !== undefined) return { outcome: "duplicate", version };
    }
    if (token < (kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };

    const expired = [...kv.list({ start: "receipt:", end: `receipt:${hour - 1}:`, limit: 16 })];
    for (const [name] of expired) kv.delete(name);
    const version = this.read({ key }).version + 1;
    kv.put(`entry:${key}`, { value, version });
    kv.put(`receipt:${hour}:${writeId}`, version);
    return { outcome: "applied", version };
  }
}
