// Breaks No overdraft: the cached total excludes held credits, but crash recovery includes them. With $100
// and a held $50 credit, the restarted participant votes yes on a $150 debit.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";

export class Account extends DurableObject {
  #held: number = [...this.ctx.storage.kv.list<number>({ prefix: "hold:" })].reduce((sum, [, delta]) => sum + delta, 0);

  open({ balance }: { balance: number }) {
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  read() {
    return { balance: this.ctx.storage.kv.get<number>("balance") ?? 0 };
  }

  prepare({ txnId, delta }: { txnId: string; delta: number }) {
    const { kv } = this.ctx.storage;
    if (kv.get(`settled:${txnId}`) !== undefined) return { vote: "no" };
    if (kv.get(`hold:${txnId}`) !== undefined) return { vote: "yes" };
    if (delta < 0 && this.read().balance + this.#held + delta < 0) return { vote: "no" };
    this.#held += Math.min(delta, 0);
    kv.put(`hold:${txnId}`, delta);
    return { vote: "yes" };
  }

  commit({ txnId }: { txnId: string }) {
    return this.#settle(txnId, "committed");
  }

  abort({ txnId }: { txnId: string }) {
    return this.#settle(txnId, "aborted");
  }

  #settle(txnId: string, outcome: Decision) {
    const { kv } = this.ctx.storage;
    const delta = kv.get<number>(`hold:${txnId}`);
    if (delta !== undefined && outcome === "committed") kv.put("balance", this.read().balance + delta);
    this.#held -= Math.min(delta ?? 0, 0);
    kv.delete(`hold:${txnId}`);
    kv.put(`settled:${txnId}`, outcome);
    return { outcome };
  }
}
