import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }) {
    if (token < this.#highWaterMark()) return { outcome: "fenced" };
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write) {
    const { kv } = this.ctx.storage;
    const earlier = kv.get<number>(`write:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (token < this.#highWaterMark()) return { outcome: "fenced" };

    const version = this.read({ key }).version + 1;
    kv.put("highWaterMark", token);
    kv.put<Entry>(`entry:${key}`, { value, version });
    kv.put(`write:${writeId}`, version);
    return { outcome: "applied", version };
  }

  #highWaterMark(): number {
    return this.ctx.storage.kv.get<number>("highWaterMark") ?? 0;
  }
}
