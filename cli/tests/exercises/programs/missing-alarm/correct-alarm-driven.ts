// Correct: run persists the transaction and its alarm atomically. Only the alarm handler decides, and it
// persists the decision before sending it. The handler sets the next alarm before any call, until every
// participant acknowledges.
import { DurableObject } from "cloudflare:workers";

const RETRY_MS = 5000;

type Decision = "committed" | "aborted";
type Transaction = { txnId: string; legs: { account: string; delta: number }[] };

interface Account {
  prepare(request: { txnId: string; delta: number }): Promise<{ vote: "yes" | "no" }>;
  commit(request: { txnId: string }): Promise<{ outcome: Decision }>;
  abort(request: { txnId: string }): Promise<{ outcome: Decision }>;
}
type Env = { ACCOUNT: { getByName(name: string): Account } };

type State = Transaction & { decision?: Decision };

export class TransactionCoordinator extends DurableObject<Env> {
  async run({ txnId, legs }: Transaction): Promise<{ outcome: Decision | "preparing" }> {
    const state = await this.ctx.storage.get<State>("state");
    if (!state) {
      await this.ctx.storage.put<State>("state", { txnId, legs });
      await this.ctx.storage.setAlarm(Date.now() + 1);
    }
    return { outcome: state?.decision ?? "preparing" };
  }

  override async alarm(): Promise<void> {
    const { storage } = this.ctx;
    const state = await storage.get<State>("state");
    if (!state) return;
    const { txnId, legs } = state;
    await storage.setAlarm(Date.now() + RETRY_MS);
    if (!state.decision) {
      const votes = await Promise.allSettled(
        legs.map(({ account, delta }) => this.env.ACCOUNT.getByName(account).prepare({ txnId, delta })),
      );
      state.decision = votes.every((v) => v.status === "fulfilled" && v.value.vote === "yes") ? "committed" : "aborted";
      await storage.put("state", state);
    }
    const method = state.decision === "committed" ? "commit" : "abort";
    const results = await Promise.allSettled(
      legs.map(({ account }) => this.env.ACCOUNT.getByName(account)[method]({ txnId })),
    );
    if (results.every(({ status }) => status === "fulfilled")) await storage.deleteAlarm();
  }
}
