// The coordinator snippets of "The fix as code", adapted to the contract's messages.

import { DurableObject } from "cloudflare:workers";

import { AlarmFirst } from "../../../../lessons/snippets/transactions";

const OUTCOMES = { commit: "committed", abort: "aborted", preparing: "preparing" };
const ACKS = { committed: "commit", aborted: "abort" };

const participant = (stub) => ({
  prepare: async (txnId, delta) => (await stub.prepare({ txnId, delta })).vote,
  commit: async (txnId) => ACKS[(await stub.commit({ txnId })).outcome],
  abort: async (txnId) => ACKS[(await stub.abort({ txnId })).outcome],
});

export class TransactionCoordinator extends DurableObject {
  snippets = new AlarmFirst(this.ctx, {
    ACCOUNT: { getByName: (name) => participant(this.env.ACCOUNT.getByName(name)) },
  });

  async run({ txnId, legs }) {
    return { outcome: OUTCOMES[await this.snippets.run(txnId, legs)] };
  }

  alarm() {
    return this.snippets.alarm();
  }
}
