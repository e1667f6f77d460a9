// Mistake: abort writes a tombstone only if a hold exists. Violates final decision.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

type Book = { balance: number; holds: Map<string, number> };

export class Account extends DurableObject {
  async open({ balance }: { balance: number }) {
    await this.ctx.storage.put<Book>("book", { balance, holds: new Map() });
    return { outcome: "opened" };
  }

  async read() {
    return { balance: (await this.ctx.storage.get<Book>("book"))?.balance ?? 0 };
  }

  prepare({ txnId, delta }: Prepare) {
    return this.#edit(async ({ balance, holds }, txn) => {
      if (await txn.get(`done:${txnId}`)) return { vote: "no" };
      if (holds.has(txnId)) return { vote: "yes" };
      const available = [...holds.values()].reduce((sum, held) => sum + Math.min(0, held), balance);
      if (delta < 0 && available + delta < 0) return { vote: "no" };
      holds.set(txnId, delta);
      return { vote: "yes" };
    });
  }

  commit({ txnId }: Txn) {
    return this.#edit(async (book, txn) => {
      book.balance += book.holds.get(txnId) ?? 0;
      if (book.holds.delete(txnId)) await txn.put(`done:${txnId}`, true);
      return { outcome: "committed" };
    });
  }

  abort({ txnId }: Txn) {
    return this.#edit(async ({ holds }, txn) => {
      if (holds.delete(txnId)) await txn.put(`done:${txnId}`, true);
      return { outcome: "aborted" };
    });
  }

  #edit<T>(change: (book: Book, txn: DurableObjectTransaction) => Promise<T>) {
    return this.ctx.storage.transaction(async (txn) => {
      const book = (await txn.get<Book>("book"))!;
      const result = await change(book, txn);
      await txn.put("book", book);
      return result;
    });
  }
}
