// Correct: one cached blob, persisted on every claim and write; duplicates are checked before fencing.
import { DurableObject } from "cloudflare:workers";
type S = {
  mark: number;
  data: Record<string, { value: string; version: number }>;
  seen: { id: string; version: number; at: number }[];
};
export class FencedResource extends DurableObject {
  s!: S;
  constructor(c: any, e: any) {
    super(c, e);
    c.blockConcurrencyWhile(async () => {
      this.s = (await c.storage.get("s")) ?? { mark: 0, data: {}, seen: [] };
    });
  }
  async claim({ token }: any) {
    if (token < this.s.mark) throw new Error("fenced");
    this.s.mark = token;
    await this.ctx.storage.put("s", this.s);
    return { outcome: "claimed" };
  }
  async read({ key }: any) {
    return this.s.data["k" + key] ?? { value: null, version: 0 };
  }
  async write({ token, writeId, key, value }: any) {
    const s = this.s;
    const old = s.seen.find((w) => w.id === writeId);
    if (old) return { outcome: "applied", version: old.version };
    if (token < s.mark) return { outcome: "fenced" };
    const version = (s.data["k" + key]?.version ?? 0) + 1;
    s.data["k" + key] = { value, version };
    s.seen.push({ id: writeId, version, at: Date.now() });
    await this.ctx.storage.put("s", s);
    return { outcome: "applied", version };
  }
}
