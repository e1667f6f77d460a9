// Correct: claim persists the high-water mark and updates its cache, which reloads after a crash. Input
// gates keep each check and write atomic, and sync() comes after all writes. A stale fencing token throws,
// which counts as a rejection.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type ClaimResult = { outcome: "claimed" | "fenced" };
type WriteResult = { outcome: "applied" | "duplicate"; version: number } | { outcome: "fenced" };

export class FencedResource extends DurableObject {
  #mark: number | undefined;

  async claim({ token }: { token: number }): Promise<ClaimResult> {
    await this.#check(token);
    this.#mark = token;
    await this.ctx.storage.put("mark", token);
    await this.ctx.storage.sync();
    return { outcome: "claimed" };
  }

  async read({ key }: { key: string }): Promise<Entry> {
    return (await this.ctx.storage.get<Entry>(`entry:${key}`)) ?? { value: null, version: 0 };
  }

  async write({ token, writeId, key, value }: Write): Promise<WriteResult> {
    const earlier = await this.ctx.storage.get<number>(`write:${writeId}`);
    if (earlier !== undefined) return { outcome: "duplicate", version: earlier };
    await this.#check(token);
    const version = (await this.read({ key })).version + 1;
    await this.ctx.storage.put<Entry>(`entry:${key}`, { value, version });
    await this.ctx.storage.put(`write:${writeId}`, version);
    await this.ctx.storage.sync();
    return { outcome: "applied", version };
  }

  async #check(token: number): Promise<void> {
    this.#mark ??= (await this.ctx.storage.get<number>("mark")) ?? 0;
    if (token < this.#mark) throw new Error(`Fencing token ${token} is stale. Acquire the lease again.`);
  }
}
