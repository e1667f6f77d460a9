// Each mutation is one asynchronous storage transaction. Idempotency records never expire.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

const EMPTY: Entry = { value: null, version: 0 };

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }) {
    return this.ctx.storage.transaction(async (txn) => {
      if (token < ((await txn.get<number>("fence")) ?? 0)) return { outcome: "fenced" };
      await txn.put("fence", token);
      return { outcome: "claimed" };
    });
  }

  async read({ key }: { key: string }) {
    return (await this.ctx.storage.get<Entry>(`k/${key}`)) ?? EMPTY;
  }

  write({ token, writeId, key, value }: Write) {
    return this.ctx.storage.transaction(async (txn) => {
      const found = await txn.get(["fence", `w/${writeId}`, `k/${key}`]);
      if (found.has(`w/${writeId}`)) return { outcome: "duplicate", version: found.get(`w/${writeId}`) as number };
      if (token < Number(found.get("fence") ?? 0)) return { outcome: "fenced" };
      const version = ((found.get(`k/${key}`) as Entry | undefined) ?? EMPTY).version + 1;
      await txn.put<unknown>({ [`k/${key}`]: { value, version }, [`w/${writeId}`]: version });
      return { outcome: "applied", version };
    });
  }
}
