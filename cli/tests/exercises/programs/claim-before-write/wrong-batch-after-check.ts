// Mistake: write checks the token before it waits for a batch, so a claim can interleave. Violates fencing.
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

  #batch: Promise<void> | undefined;

  async write({ token, writeId, key, value }: Write) {
    const { kv } = this.ctx.storage;
    const isStale = token < (kv.get<number>("fence") ?? 0);
    await (this.#batch ??= scheduler.wait(5).then(() => (this.#batch = undefined)));

    const earlier = kv.get<number>(`write:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (isStale) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    kv.put(`entry:${key}`, { value, version });
    kv.put(`write:${writeId}`, version);
    return { outcome: "applied", version };
  }
}
