// Breaks No overdraft: prepare reserves only debits, but settling releases the absolute value of any hold.
// With $100, aborting a held $50 credit makes $150 available.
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
    const held = kv.get<number>("held") ?? 0;
    if (delta < 0 && this.read().balance + held + delta < 0) return { vote: "no" };
    if (delta < 0) kv.put("held", held + delta);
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
    kv.put("held", (kv.get<number>("held") ?? 0) + Math.abs(delta ?? 0));
    kv.delete(`hold:${txnId}`);
    kv.put(`settled:${txnId}`, outcome);
    return { outcome };
  }
}
