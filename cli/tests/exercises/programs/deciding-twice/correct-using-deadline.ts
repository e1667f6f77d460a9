// Each run collects votes under a disposable deadline. A storage transaction chooses one decision, and the alarm delivers it.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

class Deadline {
  #timer!: ReturnType<typeof setTimeout>;
  readonly expired: Promise<false>;

  constructor(ms: number) {
    this.expired = new Promise((resolve) => {
      this.#timer = setTimeout(() => resolve(false), ms);
    });
  }

  [Symbol.dispose]() {
    clearTimeout(this.#timer);
  }
}

export class TransactionCoordinator extends DurableObject<Env> {
  async run(transaction: Transaction) {
    const { storage } = this.ctx;
    const earlier = await storage.get<Decision>("decision");
    if (earlier) return { outcome: earlier };
    if (!(await storage.get("transaction"))) {
      await Promise.all([storage.put("transaction", transaction), storage.setAlarm(Date.now() + 5000)]);
    }
    return { outcome: await this.#decide((await this.#poll(transaction)) ? "committed" : "aborted") };
  }

  override async alarm() {
    const method = (await this.#decide("aborted")) === "committed" ? "commit" : "abort";
    const { txnId, legs } = (await this.ctx.storage.get<Transaction>("transaction"))!;
    try {
      await Promise.all(legs.map(async ({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })));
    } catch {
      await this.ctx.storage.setAlarm(Date.now() + 60_000);
    }
  }

  async #poll({ txnId, legs }: Transaction) {
    using deadline = new Deadline(2000);
    const unanimous = Promise.all(
      legs.map(async ({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    ).then(
      (votes) => votes.every(({ vote }) => vote === "yes"),
      () => false,
    );
    return await Promise.race([unanimous, deadline.expired]);
  }

  #decide(proposal: Decision) {
    return this.ctx.storage.transaction(async (txn) => {
      const earlier = await txn.get<Decision>("decision");
      if (!earlier) await txn.put("decision", proposal);
      return earlier ?? proposal;
    });
  }
}
