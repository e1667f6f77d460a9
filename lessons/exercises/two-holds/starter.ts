import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";

export class Account extends DurableObject {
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
    if (this.read().balance + delta < 0) return { vote: "no" };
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
    kv.delete(`hold:${txnId}`);
    kv.put(`settled:${txnId}`, outcome);
    return { outcome };
  }
}
