// One payment by a client that follows "Pay at most once" in API.md, over a network with random faults.

import assert from "node:assert/strict";

import { clock } from "./clock.mjs";
import { RETENTION_MS } from "./server.mjs";
import { HOUR, server, transfer } from "./support.mjs";

export const [PAYER, PAYEE] = ["payer", "gated-payee"];
const DEADLINE_MS = RETENTION_MS / 10;

/** Pays $1. Returns `committed`, or `expired` if an operator must take over. */
export async function pay(network, name) {
  for (let attempt = 1; ; attempt++) {
    const outcome = await finalOutcome(network, `${name}-${attempt}`);
    if (outcome !== "timeout" && outcome !== "aborted") return outcome;
  }
}

async function finalOutcome(network, txnId) {
  const timing = { createdAt: clock.now, notAfterMs: clock.now + DEADLINE_MS };
  const run = (changes) => network.send(txnId, "run", { ...transfer(PAYER, PAYEE, 1), ...timing, ...changes });
  const extend = () => run({ notAfterMs: clock.now + 5 * DEADLINE_MS });
  const status = () => network.send(txnId, "status", timing);

  let result = await run();
  while (!result || result.outcome === "unknown" || result.pending?.length > 0) {
    result = await network.pick(status, status, status, run, extend)();
  }
  return result.outcome;
}

export class Network {
  #seen;
  #delayed = [];
  #started = new Set();
  #txnIds = new Set();

  /** Adds each fault and outcome that occurs to the set `seen`. */
  constructor(pick, seen) {
    this.pick = pick;
    this.#seen = seen;
  }

  /** Returns the result, or undefined if the client gets no response. */
  async send(txnId, method, body) {
    this.#txnIds.add(txnId);
    const request = { txnId, method, body };
    const faults = ["lost request", "delayed request", "delayed request", "lost response"];
    const fault = method === "run" ? this.pick(null, ...faults) : this.pick(null, null, this.pick(...faults));
    if (fault) this.#seen.add(fault);
    if (fault === "delayed request") this.#delayed.push(request);
    if (fault === "lost response") await this.#deliver(request);
    const result = fault ? undefined : await this.#deliver(request);

    // The worst time for a delayed `run` to arrive is just after the client was told that there is no record.
    if (result?.outcome === "unknown" || result?.outcome === "timeout") {
      for (const outcome of await this.flush()) this.#seen.add(`${outcome} after ${result.outcome}`);
    }

    // Now and then, the client is offline for so long that its transactions are pruned.
    const pause = this.pick(1, 1, 1, DEADLINE_MS, 2 * DEADLINE_MS, 2 * DEADLINE_MS, HOUR);
    await clock.advance(pause, ...(pause === HOUR ? this.#txnIds : []));
    if (this.pick(true, false, false, false)) await this.flush();
    return result;
  }

  /** Delivers the delayed requests in random order. Returns the outcomes of `run`, which the client never sees. */
  async flush() {
    const outcomes = [];
    while (this.#delayed.length > 0) {
      const [request] = this.#delayed.splice(this.pick(...this.#delayed.keys()), 1);
      const { outcome } = await this.#deliver(request);
      if (request.method === "run") outcomes.push(outcome);
    }
    return outcomes;
  }

  async #deliver({ txnId, method, body }) {
    const unblock = this.pick(true, false, false, false) ? server.block(PAYEE, "prepare") : undefined;
    const result = await server.call(`transactions/${txnId}/${method}`, body);
    unblock?.();

    const { outcome } = result;
    this.#seen.add(`${method}: ${outcome}`);
    if (outcome === "expired" && this.#started.has(txnId)) this.#seen.add("pruned");
    if (outcome === "timeout" && clock.now <= body.notAfterMs) this.#seen.add("tombstone");
    if ((outcome === "committed" || outcome === "aborted") && !this.#started.has(txnId)) {
      assert(clock.now <= body.notAfterMs, `Transaction ${txnId} started after its deadline.`);
      this.#started.add(txnId);
    }
    return result;
  }
}
