// Mistake: the receipt commits after the value, and only memory covers the gap. Violates idempotency after a crash.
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

  #inFlight = new Map<string, number>();

  async write({ token, writeId, key, value }: Write) {
    const { storage } = this.ctx;
    const earlier = this.#inFlight.get(writeId) ?? storage.kv.get<number>(`receipt:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (token < (storage.kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };

    const version = this.read({ key }).version + 1;
    this.#inFlight.set(writeId, version);
    try {
      storage.kv.put(`entry:${key}`, { value, version });
      await storage.sync();
      storage.kv.put(`receipt:${writeId}`, version);
      return { outcome: "applied", version };
    } finally {
      this.#inFlight.delete(writeId);
    }
  }
}
