// Correct: a mutex serializes calls over a write-through cache, which reloads after a crash. One write
// persists each change. No votes are final and are thrown, as the contract allows. Tombstones last 24 hours,
// well beyond retries and message delay.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";

type State = { balance: number; holds: Map<string, number>; tombstones: Map<string, number> };
type Prepare = { txnId: string; delta: number };

const RETENTION_MS = 24 * 60 * 60_000;

export class Account extends DurableObject {
  #cache: State | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  async open({ balance }: { balance: number }): Promise<{ outcome: "opened" }> {
    await this.#update((state) => (state.balance = balance));
    return { outcome: "opened" };
  }

  read(): Promise<{ balance: number }> {
    return this.#update(({ balance }) => ({ balance }));
  }

  async prepare({ txnId, delta }: Prepare): Promise<{ vote: "yes" }> {
    const isHeld = await this.#update(({ balance, holds, tombstones }) => {
      if (holds.has(txnId)) return true;
      if (tombstones.has(txnId)) return false;
      const available = [...holds.values()].reduce((sum, held) => sum + Math.min(held, 0), balance);
      if (available + delta < 0) tombstones.set(txnId, Date.now());
      else holds.set(txnId, delta);
      return holds.has(txnId);
    });
    if (!isHeld) throw new Error(`Transaction ${txnId} is settled or lacks funds. Start a new transaction.`);
    return { vote: "yes" };
  }

  commit({ txnId }: { txnId: string }): Promise<{ outcome: Decision }> {
    return this.#settle(txnId, "committed");
  }

  abort({ txnId }: { txnId: string }): Promise<{ outcome: Decision }> {
    return this.#settle(txnId, "aborted");
  }

  #settle(txnId: string, outcome: Decision): Promise<{ outcome: Decision }> {
    return this.#update((state) => {
      if (outcome === "committed") state.balance += state.holds.get(txnId) ?? 0;
      state.holds.delete(txnId);
      state.tombstones.set(txnId, Date.now());
      for (const [id, time] of state.tombstones) if (Date.now() - time > RETENTION_MS) state.tombstones.delete(id);
      return { outcome };
    });
  }

  #update<T>(change: (state: State) => T): Promise<T> {
    const result = this.#queue.then(async () => {
      this.#cache ??= (await this.ctx.storage.get<State>("state")) ?? {
        balance: 0,
        holds: new Map(),
        tombstones: new Map(),
      };
      const response = change(this.#cache);
      await this.ctx.storage.put("state", this.#cache);
      await this.ctx.storage.sync();
      return response;
    });
    this.#queue = result.catch(() => undefined);
    return result;
  }
}
