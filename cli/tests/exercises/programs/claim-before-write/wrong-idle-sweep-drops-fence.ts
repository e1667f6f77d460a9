// Mistake: after an idle day, cleanup deletes everything except entries, including the high-water mark. Violates fencing.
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

  async write({ token, writeId, key, value }: Write) {
    const { kv } = this.ctx.storage;
    const earlier = kv.get<number>(`write:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (token < (kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    kv.put(`entry:${key}`, { value, version });
    kv.put(`write:${writeId}`, version);
    await this.ctx.storage.setAlarm(Date.now() + 24 * 3_600_000);
    return { outcome: "applied", version };
  }

  override alarm() {
    const { kv } = this.ctx.storage;
    const bookkeeping = Array.from(kv.list(), ([name]) => name).filter((name) => !name.startsWith("entry:"));
    for (const name of bookkeeping) kv.delete(name);
  }
}
