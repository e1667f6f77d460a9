// Mistake: the constructor counts held credits when it rebuilds the reserved total. Violates no overdraft.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

export class Account extends DurableObject {
  #kv = this.ctx.storage.kv;
  #reserved = 0;

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    for (const [, delta] of this.#kv.list<number>({ prefix: "hold:" })) this.#reserved -= delta;
  }

  open({ balance }: { balance: number }) {
    this.#kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read() {
    return { balance: this.#kv.get<number>("balance") ?? 0 };
  }

  prepare({ txnId, delta }: Prepare) {
    if (this.#kv.get(`done:${txnId}`)) return { vote: "no" };
    if (this.#kv.get(`hold:${txnId}`) !== undefined) return { vote: "yes" };
    if (delta < 0) {
      if (this.read().balance - this.#reserved + delta < 0) return { vote: "no" };
      this.#reserved -= delta;
    }
    this.#kv.put(`hold:${txnId}`, delta);
    return { vote: "yes" };
  }

  commit({ txnId }: Txn) {
    this.#kv.put("balance", this.read().balance + this.#release(txnId));
    return { outcome: "committed" };
  }

  abort({ txnId }: Txn) {
    this.#release(txnId);
    return { outcome: "aborted" };
  }

  #release(txnId: string) {
    const delta = this.#kv.get<number>(`hold:${txnId}`) ?? 0;
    this.#reserved += Math.min(delta, 0);
    this.#kv.delete(`hold:${txnId}`);
    this.#kv.put(`done:${txnId}`, true);
    return delta;
  }
}
