// Receipts are keyed by a SHA-256 digest. An alarm deletes receipts that are more than three hours old.
import { DurableObject } from "cloudflare:workers";
import { createHash } from "node:crypto";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };
type Receipt = { version: number; expiresAt: number };

const RETENTION_MS = 3 * 3_600_000;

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
    const { storage } = this.ctx;
    const name = `receipt:${createHash("sha256").update(writeId).digest("hex")}`;
    const receipt = storage.kv.get<Receipt>(name);
    if (receipt) return { outcome: "duplicate", version: receipt.version };
    if (token < (storage.kv.get<number>("fence") ?? 0)) return { outcome: "fenced" };

    const version = this.read({ key }).version + 1;
    const expiresAt = Date.now() + RETENTION_MS;
    storage.kv.put<Entry>(`entry:${key}`, { value, version });
    storage.kv.put<Receipt>(name, { version, expiresAt });
    if ((await storage.getAlarm()) === null) await storage.setAlarm(expiresAt);
    return { outcome: "applied", version };
  }

  override async alarm() {
    const { storage } = this.ctx;
    let remaining = 0;
    for (const [name, { expiresAt }] of Array.from(storage.kv.list<Receipt>({ prefix: "receipt:" }))) {
      if (expiresAt <= Date.now()) storage.kv.delete(name);
      else remaining++;
    }
    if (remaining > 0) await storage.setAlarm(Date.now() + RETENTION_MS);
  }
}
