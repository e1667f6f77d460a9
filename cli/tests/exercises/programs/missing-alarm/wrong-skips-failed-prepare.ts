// Mistake: a prepare that throws is treated as a no vote that needs no abort. Leaves a participant in doubt.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

export class TransactionCoordinator extends DurableObject<Env> {
  #kv = this.ctx.storage.kv;

  async run({ txnId, legs }: Transaction) {
    if (this.#kv.get("txnId") !== undefined) return { outcome: this.#kv.get<Decision>("decision") ?? "preparing" };
    this.#kv.put("txnId", txnId);
    for (const { account } of legs) this.#kv.put(`notify:${account}`, account);
    await this.ctx.storage.setAlarm(Date.now() + 8000);
    const votes = await Promise.all(
      legs.map(async ({ account, delta }) => {
        const { vote } = await this.env.ACCOUNT.getByName(account)
          .prepare({ txnId, delta })
          .catch(() => ({ vote: "no" }));
        if (vote === "no") this.#kv.delete(`notify:${account}`);
        return vote;
      }),
    );
    return { outcome: await this.#finish(votes.includes("no") ? "aborted" : "committed") };
  }

  override async alarm() {
    await this.#finish("aborted");
  }

  async #finish(proposal: Decision) {
    const txnId = this.#kv.get<string>("txnId")!;
    const decision = this.#kv.get<Decision>("decision") ?? proposal;
    this.#kv.put("decision", decision);
    const pending = [...this.#kv.list<string>({ prefix: "notify:" })];
    if (pending.length) await this.ctx.storage.setAlarm(Date.now() + 40_000);
    await Promise.allSettled(
      pending.map(async ([name, account]) => {
        const stub = this.env.ACCOUNT.getByName(account);
        await (decision === "committed" ? stub.commit({ txnId }) : stub.abort({ txnId }));
        this.#kv.delete(name);
      }),
    );
    return decision;
  }
}
