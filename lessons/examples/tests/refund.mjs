// Refund jobs that follow "Apply an operation once" in API.md, on a queue that redelivers them and a faulty network.

import assert from "node:assert/strict";

import { clock } from "./clock.mjs";
import { server } from "./support.mjs";

const TTL_MS = 1;
const MAX_DELIVERIES = 3;
const MAX_STEPS = 5000;

/** One delivery of a job. It yields each request, and gets the result, or undefined if no response arrives. */
function* refund({ id, amount, createdAt }, node) {
  const identity = { writeId: id, operation: `refund ${amount}`, createdAt };
  for (;;) {
    const grant = node.grant;
    const acquire = { holder: node.name, requestId: `${node.name}-${grant}`, ttlMs: TTL_MS };
    const { outcome, token } = yield* retry("leases", "acquire", acquire);
    if (outcome === "held") continue;
    if (outcome === "granted" && (yield* write(identity, amount, token))) return;
    node.grant = Math.max(node.grant, grant + 1);
  }
}

/** Returns whether the refund is applied. If it is not, the token was fenced. */
function* write(identity, amount, token) {
  for (let isClaimed = false; ;) {
    // A claim without a response is not retried, which is how a write comes to be `unclaimed`.
    if (!isClaimed && (yield ["resources", "claim", { token }])?.outcome === "fenced") return false;
    const { value, version } = yield* retry("resources", "read", { key: "balance" });
    const body = { ...identity, token, key: "balance", value: String(Number(value) + amount), ifVersion: version };
    const { outcome } = yield* retry("resources", "write", body);
    if (outcome === "applied" || outcome === "duplicate") return true;
    if (outcome === "fenced") return false;
    assert.match(outcome, /^(changed|unclaimed)$/, JSON.stringify(body));
    isClaimed = outcome === "changed";
  }
}

function* retry(...request) {
  for (;;) {
    const result = yield request;
    if (result) return result;
  }
}

/** Runs jobs on two nodes, one request at a time. The jobs on a node share its lease. */
export class Queue {
  #name;
  #pick;
  #seen;
  #nodes = ["a", "b"].map((name) => ({ name, grant: 1 }));
  #running = [];
  #delayed = [];
  #appliedValues = new Map();

  /** `name` names the lease and the resource. Adds each fault and outcome that occurs to the set `seen`. */
  constructor(name, pick, seen) {
    this.#name = name;
    this.#pick = pick;
    this.#seen = seen;
  }

  /** Returns once every delivery has finished, and every delayed request has arrived. */
  async run(jobs) {
    const redeliveries = jobs.flatMap((job) => Array(MAX_DELIVERIES - 1).fill(job));
    for (const job of jobs) this.#start(job);
    for (let step = 1; this.#running.length + redeliveries.length + this.#delayed.length > 0; step++) {
      assert(step < MAX_STEPS, "The jobs never finish.");
      const event = this.#pick("redelivery", "crash", "expiry", "arrival", "arrival", ...Array(15).fill("request"));
      if (event === "expiry") await clock.advance(TTL_MS + 1);
      if (event === "redelivery" && redeliveries.length > 0) this.#start(this.#take(redeliveries));
      if (event === "arrival" && this.#delayed.length > 0) await this.#deliver(this.#take(this.#delayed));
      if (this.#running.length === 0) continue;
      if (event === "crash") this.#start(this.#take(this.#running).job);
      if (event === "request") await this.#continue(this.#take(this.#running));
    }
  }

  #take(list) {
    return list.splice(this.#pick(...list.keys()), 1)[0];
  }

  #start(job) {
    const client = refund(job, this.#pick(...this.#nodes));
    this.#running.push({ job, client, request: client.next().value });
  }

  async #continue({ job, client, request }) {
    const fault = this.#pick("lost request", "delayed request", "lost response", ...Array(6).fill(null));
    if (fault) this.#seen.add(fault);
    if (fault === "delayed request") this.#delayed.push(request);
    if (fault === "lost response") await this.#deliver(request);
    const result = fault ? undefined : await this.#deliver(request);
    if (result && request[1] === "write") this.#seen.add(result.outcome);
    const next = client.next(result);
    if (!next.done) this.#running.push({ job, client, request: next.value });
  }

  async #deliver([kind, method, body]) {
    const result = await server.call(`${kind}/${this.#name}/${method}`, body);
    if (result.outcome === "applied") this.#appliedValues.set(body.writeId, body.value);
    if (result.outcome === "duplicate" && this.#appliedValues.get(body.writeId) !== body.value) {
      this.#seen.add("duplicate with another value");
    }
    return result;
  }
}
