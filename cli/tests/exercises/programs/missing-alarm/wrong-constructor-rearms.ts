// Mistake: the constructor replaces the due alarm after every hibernation, so the handler never runs. Leaves a participant in doubt.
import { DurableObject } from "cloudflare:workers";

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };
interface Participant {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<unknown>;
  abort(request: { txnId: string }): Promise<unknown>;
}
type Env = { ACCOUNT: { getByName(name: string): Participant } };

type State = Transaction & { decision?: Decision; done?: boolean };
const RETRY_MS = 30_000;

export class TransactionCoordinator extends DurableObject<Env> {
  #state = this.ctx.storage.kv.get<State>("state");

  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    if (this.#state && !this.#state.done) void ctx.blockConcurrencyWhile(() => this.#arm());
  }

  async run({ txnId, legs }: Transaction) {
    if (this.#state) return { outcome: this.#state.decision ?? "preparing" };
    const state: State = (this.#state = { txnId, legs });
    this.ctx.storage.kv.put("state", state);
    await this.#arm();
    const votes = await Promise.allSettled(
      legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
    );
    const canCommit = votes.every((result) => result.status === "fulfilled" && result.value.vote === "yes");
    await this.#finish(state, canCommit ? "committed" : "aborted");
    return { outcome: state.decision };
  }

  override async alarm() {
    if (this.#state && !this.#state.done) await this.#finish(this.#state, "aborted");
  }

  #arm() {
    return this.ctx.storage.setAlarm(Date.now() + RETRY_MS);
  }

  async #finish(state: State, proposal: Decision) {
    state.decision ??= proposal;
    this.ctx.storage.kv.put("state", state);
    await this.#arm();
    const method = state.decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      state.legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId: state.txnId })),
    );
    state.done ||= results.every(({ status }) => status === "fulfilled");
    this.ctx.storage.kv.put("state", state);
  }
}
