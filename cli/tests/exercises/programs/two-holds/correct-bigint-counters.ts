// BigInt counters track the balance and held debits. Each mutation is one multi-key put.
import { DurableObject } from "cloudflare:workers";

type Txn = { txnId: string };
type Prepare = Txn & { delta: number };

type Funds = { balance: bigint; reserved: bigint };
type Phase = { held: bigint } | "settled";
const debit = (delta: bigint) => (delta < 0n ? -delta : 0n);

export class Account extends DurableObject {
  async open({ balance }: { balance: number }) {
    await this.ctx.storage.put<Funds>("funds", { balance: BigInt(balance), reserved: 0n });
    return { outcome: "opened" };
  }

  async read() {
    return { balance: Number((await this.ctx.storage.get<Funds>("funds"))?.balance ?? 0n) };
  }

  async prepare({ txnId, delta }: Prepare) {
    const [funds, phase] = await this.load(txnId);
    if (phase) return { vote: phase === "settled" ? "no" : "yes" };
    const reserved = funds.reserved + debit(BigInt(delta));
    if (delta < 0 && reserved > funds.balance) return { vote: "no" };
    await this.store(txnId, { ...funds, reserved }, { held: BigInt(delta) });
    return { vote: "yes" };
  }

  commit({ txnId }: Txn) {
    return this.settle(txnId, "committed");
  }

  abort({ txnId }: Txn) {
    return this.settle(txnId, "aborted");
  }

  private async settle(txnId: string, outcome: "committed" | "aborted") {
    const [{ balance, reserved }, phase] = await this.load(txnId);
    const delta = typeof phase === "object" ? phase.held : 0n;
    const funds = { balance: outcome === "committed" ? balance + delta : balance, reserved: reserved - debit(delta) };
    await this.store(txnId, funds, "settled");
    return { outcome };
  }

  private async load(txnId: string): Promise<[Funds, Phase | undefined]> {
    const found = await this.ctx.storage.get(["funds", `txn:${txnId}`]);
    return [found.get("funds") as Funds, found.get(`txn:${txnId}`) as Phase | undefined];
  }

  private store(txnId: string, funds: Funds, phase: Phase) {
    return this.ctx.storage.put<Funds | Phase>({ funds, [`txn:${txnId}`]: phase });
  }
}
