// Breaks Final decision: tombstones expire after one hour, which ignores message delay. A prepare that is
// repeated 50 minutes after its abort and arrives 20 minutes late gets a yes vote.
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
    if ((kv.get<number>(`settled:${txnId}`) ?? 0) > Date.now()) return { vote: "no" };
    if (kv.get(`hold:${txnId}`) !== undefined) return { vote: "yes" };
    let held = 0;
    for (const [, amount] of kv.list<number>({ prefix: "hold:" })) held += Math.min(amount, 0);
    if (delta < 0 && this.read().balance + held + delta < 0) return { vote: "no" };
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
    kv.put(`settled:${txnId}`, Date.now() + 60 * 60_000);
    return { outcome };
  }
}
