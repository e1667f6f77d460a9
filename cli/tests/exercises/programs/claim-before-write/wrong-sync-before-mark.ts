// Breaks Fencing: claim awaits sync() between its check and its write, to flush earlier writes. Concurrent
// claims 3 and 2 both pass the check. Claim 2 finishes last and lowers the high-water mark, so later
// writes with fencing token 2 are applied.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type ClaimResult = { outcome: "claimed" | "fenced" };
type WriteResult = { outcome: "applied" | "duplicate"; version: number } | { outcome: "fenced" };

export class FencedResource extends DurableObject {
  async claim({ token }: { token: number }): Promise<ClaimResult> {
    if (token < this.#mark()) return { outcome: "fenced" };
    await this.ctx.storage.sync();
    this.ctx.storage.kv.put("mark", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value }: Write): WriteResult {
    const { kv } = this.ctx.storage;
    const earlier = kv.get<number>(`write:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    if (token < this.#mark()) return { outcome: "fenced" };
    const version = this.read({ key }).version + 1;
    kv.put<Entry>(`entry:${key}`, { value, version });
    kv.put(`write:${writeId}`, version);
    return { outcome: "applied", version };
  }

  #mark(): number {
    return this.ctx.storage.kv.get<number>("mark") ?? 0;
  }
}
