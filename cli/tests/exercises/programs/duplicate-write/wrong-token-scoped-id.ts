// Breaks Idempotency: receipts are scoped to the fencing token. A retry with a newer token misses its
// receipt and is applied again.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type ClaimResult = { outcome: "claimed" | "fenced" };
type WriteResult = { outcome: "applied" | "duplicate"; version: number } | { outcome: "fenced" };

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }): ClaimResult {
    if (token < this.#mark()) return { outcome: "fenced" };
    this.ctx.storage.kv.put("mark", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write): WriteResult {
    const { kv } = this.ctx.storage;
    const earlier = kv.get<number>(`write:${token}:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (token < this.#mark()) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    kv.put<Entry>(`entry:${key}`, { value, version });
    kv.put(`write:${token}:${writeId}`, version);
    return { outcome: "applied", version };
  }

  #mark(): number {
    return this.ctx.storage.kv.get<number>("mark") ?? 0;
  }
}
