// Correct: each key stores its idempotency keys in order, so the position gives the original version. One
// transaction checks for a retry, checks the fencing token, and stores the value with its history.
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

  async read({ key }: { key: string }): Promise<Entry> {
    const row = await this.ctx.storage.get<{ value: string; ids: string[] }>("entry:" + key);
    return { value: row?.value ?? null, version: row?.ids.length ?? 0 };
  }

  write({ token, writeId, key, value }: Write): Promise<WriteResult> {
    return this.ctx.storage.transaction(async (txn): Promise<WriteResult> => {
      const ids = (await txn.get<{ ids: string[] }>("entry:" + key))?.ids ?? [];
      if (ids.includes(writeId)) return { outcome: "applied", version: ids.indexOf(writeId) + 1 };
      if (token < ((await txn.get<number>("mark")) ?? 0)) return { outcome: "fenced" };
      await txn.put("entry:" + key, { value, ids: [...ids, writeId] });
      return { outcome: "applied", version: ids.length + 1 };
    });
  }

  #mark(): number {
    return this.ctx.storage.kv.get<number>("mark") ?? 0;
  }
}
