// Correct: the alarm commits with the record, sends every decision and re-arms until all acknowledge.
import { DurableObject } from "cloudflare:workers";
type T = { txnId: string; legs: any[]; outcome?: string; todo: string[]; tries: number };
export class TransactionCoordinator extends DurableObject<any> {
  get t() {
    return this.ctx.storage.kv.get<T>("t")!;
  }
  patch(p: Partial<T>) {
    this.ctx.storage.kv.put("t", { ...this.t, ...p });
  }
  async run({ txnId, legs }: any) {
    if (this.t) return { outcome: this.t.outcome ?? "preparing" };
    this.patch({ txnId, legs, todo: legs.map((l: any) => l.account), tries: 0 });
    await this.ctx.storage.setAlarm(Date.now() + 2000);
    let outcome = "committed";
    for (const { account, delta } of legs) {
      try {
        if ((await this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })).vote === "yes") continue;
      } catch {}
      outcome = "aborted";
      break;
    }
    if (!this.t.outcome) this.patch({ outcome });
    return { outcome: this.t.outcome };
  }
  async alarm() {
    if (!this.t) return;
    this.patch({ outcome: this.t.outcome ?? "aborted", tries: this.t.tries + 1 });
    const { txnId, outcome, todo, tries } = this.t;
    for (const account of todo) {
      try {
        await this.env.ACCOUNT.getByName(account)[outcome === "committed" ? "commit" : "abort"]({ txnId });
        this.patch({ todo: this.t.todo.filter((a) => a !== account) });
      } catch {}
    }
    if (this.t.todo.length) await this.ctx.storage.setAlarm(Date.now() + Math.min(1000 * 2 ** tries, 60e3));
  }
}
