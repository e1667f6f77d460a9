// Correct: run and alarm share one in-flight promise, and the decision is persisted before it is sent.
import { DurableObject } from "cloudflare:workers";
export class TransactionCoordinator extends DurableObject<any> {
  flight?: Promise<string>;
  async drive() {
    const s = this.ctx.storage;
    const { txnId, legs } = (await s.get<any>("txn"))!;
    await s.setAlarm(Date.now() + 30e3);
    let d = await s.get<string>("d");
    if (!d) {
      const v = await Promise.all(
        legs.map((l: any) =>
          this.env.ACCOUNT.getByName(l.account)
            .prepare({ txnId, delta: l.delta })
            .then(
              (r: any) => r.vote,
              () => "no",
            ),
        ),
      );
      d = v.every((x) => x === "yes") ? "committed" : "aborted";
      await s.put("d", d);
    }
    const acks = await Promise.allSettled(
      legs.map((l: any) => this.env.ACCOUNT.getByName(l.account)[d === "committed" ? "commit" : "abort"]({ txnId })),
    );
    if (acks.every((a) => a.status === "fulfilled")) await s.deleteAlarm();
    else await s.setAlarm(Date.now() + 30e3);
    return d;
  }
  once() {
    return (this.flight ??= this.drive().finally(() => (this.flight = undefined)));
  }
  async run(txn: any) {
    await this.ctx.storage.put("txn", txn);
    return { outcome: await this.once() };
  }
  async alarm() {
    await this.once();
  }
}
