// An AbortSignal bounds voting. The alarm delivers the decision, then deletes all state a day after the last acknowledgment.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

type State = Transaction & { decision?: Decision; forgetAt?: number };

function aborted(signal: AbortSignal) {
  return new Promise<false>((resolve) => signal.addEventListener("abort", () => resolve(false), { once: true }));
}

export class TransactionCoordinator extends DurableObject<Env> {
  get #state() {
    return this.ctx.storage.kv.get<State>("state");
  }

  async run({ txnId, legs }: Transaction) {
    if (this.#state) return { outcome: this.#state.decision ?? "preparing" };
    this.#save({ txnId, legs });
    await this.ctx.storage.setAlarm(Date.now() + 30_000);
    const unanimous = Promise.all(
      legs.map(async ({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    ).then(
      (votes) => votes.every(({ vote }) => vote === "yes"),
      () => false,
    );
    const canCommit = await Promise.race([unanimous, aborted(AbortSignal.timeout(3000))]);
    const outcome = this.#decide(canCommit ? "committed" : "aborted");
    await this.ctx.storage.setAlarm(Date.now() + 1);
    return { outcome };
  }

  override async alarm() {
    const { storage } = this.ctx;
    const state = this.#state;
    if (!state) return;
    if (state.forgetAt !== undefined) {
      await (Date.now() >= state.forgetAt ? storage.deleteAll() : storage.setAlarm(state.forgetAt));
      return;
    }
    const decision = this.#decide("aborted");
    const results = await Promise.allSettled(
      state.legs.map(async ({ account }) => {
        const stub = this.env.ACCOUNT.getByName(account);
        await (decision === "committed" ? stub.commit({ txnId: state.txnId }) : stub.abort({ txnId: state.txnId }));
      }),
    );
    const forgetAt = results.every(({ status }) => status === "fulfilled") ? Date.now() + 86_400_000 : undefined;
    if (forgetAt !== undefined) this.#save({ ...state, decision, forgetAt });
    await storage.setAlarm(forgetAt ?? Date.now() + 60_000);
  }

  #decide(proposal: Decision): Decision {
    const state = this.#state!;
    const decision = state.decision ?? proposal;
    this.#save({ ...state, decision });
    return decision;
  }

  #save(state: State) {
    this.ctx.storage.kv.put("state", state);
  }
}
