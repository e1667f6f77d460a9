// A disposable mutex serializes all calls, so each call can await sync() before it responds.
import { DurableObject } from "cloudflare:workers";

type Entry = { value: string | null; version: number };
type Write = { token: number; writeId: string; key: string; value: string };

class Mutex {
  #tail: Promise<void> = Promise.resolve();

  async lock(): Promise<Disposable> {
    const previous = this.#tail;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#tail = promise;
    await previous;
    return { [Symbol.dispose]: () => resolve() };
  }
}

export class FencedResource extends DurableObject {
  #mutex = new Mutex();
  #kv = this.ctx.storage.kv;
  #fence = this.#kv.get<number>("fence") ?? 0;

  claim({ token }: { token: number }) {
    return this.#exclusive(() => {
      if (token < this.#fence) return { outcome: "fenced" };
      this.#kv.put("fence", (this.#fence = token));
      return { outcome: "claimed" };
    });
  }

  read({ key }: { key: string }) {
    return this.#exclusive(() => this.#entry(key));
  }

  write({ token, writeId, key, value }: Write) {
    return this.#exclusive(() => {
      const original = this.#kv.get<number>(`receipt:${writeId}`);
      if (original !== undefined) return { outcome: "applied", version: original };
      if (token < this.#fence) return { outcome: "fenced" };
      const version = this.#entry(key).version + 1;
      this.#kv.put(`entry:${key}`, { value, version });
      this.#kv.put(`receipt:${writeId}`, version);
      return { outcome: "applied", version };
    });
  }

  #entry(key: string): Entry {
    return this.#kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  async #exclusive<T>(action: () => T): Promise<T> {
    using guards = new DisposableStack();
    guards.use(await this.#mutex.lock());
    const result = action();
    await this.ctx.storage.sync();
    return result;
  }
}
