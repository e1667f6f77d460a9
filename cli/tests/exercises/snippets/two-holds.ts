// The participant snippets of "The fix as code", adapted to the contract's messages.

import { DurableObject } from "cloudflare:workers";

import { CommitOnce, Tombstone } from "../../../../lessons/snippets/transactions";

const OUTCOMES = { commit: "committed", abort: "aborted" };

export class Account extends DurableObject {
  open({ balance }) {
    this.ctx.storage.kv.put("balance", balance);
    return { outcome: "opened" };
  }

  prepare({ txnId, delta }) {
    return { vote: new Tombstone(this.ctx, this.env).prepare(txnId, delta) === "yes" ? "yes" : "no" };
  }

  commit({ txnId }) {
    return { outcome: OUTCOMES[new CommitOnce(this.ctx, this.env).commit(txnId)] };
  }

  abort({ txnId }) {
    return { outcome: OUTCOMES[new Tombstone(this.ctx, this.env).abort(txnId)] };
  }

  read() {
    return { balance: this.ctx.storage.kv.get("balance") };
  }
}
