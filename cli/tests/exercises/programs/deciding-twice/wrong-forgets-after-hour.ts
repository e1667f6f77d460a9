// Mistake: cleanup deletes the decision after one hour, but a repeated run can arrive for 90 minutes. Violates agreement.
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
    if (this.#kv.get("transaction")) return { outcome: this.#kv.get<Decision>("decision") ?? "preparing" };
    this.#kv.put("transaction", { txnId, legs });
    await this.#wakeIn({ seconds: 5 });
    const votes = await Promise.allSettled(
      legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    );
    const canCommit = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes");
    return { outcome: this.#decide(canCommit ? "committed" : "aborted") };
  }

  override async alarm() {
    const transaction = this.#kv.get<Transaction>("transaction");
    if (!transaction) return;
    const forgetAt = this.#kv.get<number>("forgetAt");
    if (forgetAt !== undefined) {
      return Date.now() < forgetAt ? this.ctx.storage.setAlarm(forgetAt) : this.ctx.storage.deleteAll();
    }
    const { txnId, legs } = transaction;
    const method = this.#decide("aborted") === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.some(({ status }) => status === "rejected")) await this.#wakeIn({ seconds: 40 });
    else this.#kv.put("forgetAt", await this.#wakeIn({ hours: 1 }));
  }

  #decide(proposal: Decision) {
    const decision = this.#kv.get<Decision>("decision") ?? proposal;
    this.#kv.put("decision", decision);
    return decision;
  }

  async #wakeIn(duration: { seconds?: number; hours?: number }) {
    const at = Temporal.Now.instant().add(duration).epochMilliseconds;
    await this.ctx.storage.setAlarm(at);
    return at;
  }
}
