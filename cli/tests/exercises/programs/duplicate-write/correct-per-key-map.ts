// Each key stores its value and a Map of recent receipts. Writes prune the Map inside blockConcurrencyWhile().
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

type Cell = Entry & { receipts: Map<string, { version: number; at: Date }> };
const RETENTION_MS = 150 * 60_000;

export class FencedResource extends DurableObject {
  claim({ token }: { token: number }) {
    return this.ctx.blockConcurrencyWhile(async () => {
      if (await this.isStale(token)) return { outcome: "fenced" };
      await this.ctx.storage.put("fence", token);
      return { outcome: "claimed" };
    });
  }

  async read({ key }: { key: string }): Promise<Entry> {
    const { value, version } = await this.load(key);
    return { value, version };
  }

  write({ token, writeId, key, value }: Write) {
    return this.ctx.blockConcurrencyWhile(async () => {
      const cell = await this.load(key);
      const receipt = cell.receipts.get(writeId);
      if (receipt) return { outcome: "duplicate", version: receipt.version };
      if (await this.isStale(token)) return { outcome: "fenced" };

      const version = cell.version + 1;
      const receipts = new Map([...cell.receipts].filter(([, { at }]) => Date.now() - at.getTime() < RETENTION_MS));
      receipts.set(writeId, { version, at: new Date() });
      await this.ctx.storage.put<Cell>(`cell:${key}`, { value, version, receipts });
      return { outcome: "applied", version };
    });
  }

  private async isStale(token: number) {
    return token < ((await this.ctx.storage.get<number>("fence")) ?? 0);
  }

  private async load(key: string): Promise<Cell> {
    return (await this.ctx.storage.get<Cell>(`cell:${key}`)) ?? { value: null, version: 0, receipts: new Map() };
  }
}
