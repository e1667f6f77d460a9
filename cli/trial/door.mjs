// What one program on trial takes for the lab: a proxy on this machine, at which its requests go wrong.
//
// Invariant: what gets through is what the program said, and what it hears is what the lab answered,
// byte for byte, except for connection headers and the User-Agent.
// Faults strike the n-th request of a kind, never a moment. The lab's log is told what
// the program sent and heard, before whatever follows from it.

import { once } from "node:events";
import { createServer } from "node:http";

import { API_SERVER, classify, isWatch } from "./requests.mjs";
import { objectIn, respond, send, watch } from "./upstream.mjs";
import { Watchdog } from "./watchdog.mjs";

/** So many events go along with a request; more are told by themselves. */
const EVENTS_IN_HEADER = 20;
/** A usual case has some fifty. A program that asks without end would fill the lab. */
const REQUESTS_MAX = 1_000;

/** Instead of an answer: the connection ends, or nothing ever comes. */
export const CUT = Symbol("cut");
export const SILENCE = Symbol("silence");

export class Door {
  /** How often each operation has been asked for. */
  counts = new Map();
  /** Whether a fault has struck. */
  hasStruck = false;
  watchdog = new Watchdog();
  /** The first error that the client did not cause. It invalidates the case. */
  failure;
  isExhausted = false;

  #pending = new Set();
  #news = [];
  #lamport = 0;
  #ordinal = Date.now() * 1000;
  #began = Date.now();
  #n = 0;
  #opened = Promise.resolve();
  /** Whether an elector's own name has been stored: what it sends from then on is a renewal. */
  #leads = false;
  #server = createServer((request, response) => {
    this.#serve(request, response).catch(() => response.destroy());
  });

  /**
   * @param {import("./lab.mjs").Lab} lab
   * @param {string} name the program's, in the log
   * @param {(operation: string, n: number) => import("./faults.mjs").Fault | undefined} pick
   */
  constructor(lab, name, pick) {
    Object.assign(this, { lab, name, pick });
    this.node = `client/${name}`;
  }

  /** Where the program finds the lab. */
  async open() {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
    return `http://127.0.0.1:${this.#server.address().port}${this.lab.path}`;
  }

  async close() {
    this.#server.close();
    this.#server.closeAllConnections();
    if (this.failure) throw this.failure;
    // The client may have given up on a server that stopped responding.
    await Promise.all(this.#pending);
    await this.tell();
  }

  /** Adds an event of the program to the log. It leaves with the next request. */
  note(kind, more = {}, request = undefined) {
    this.#lamport += 1;
    this.#ordinal += 1;
    const at = { at_ms: Date.now(), node: this.node, lamport: this.#lamport, local_seq: this.#ordinal };
    this.#news.push({ ...at, ...(request && { request }), kind, ...more });
  }

  /** Tells the log now, before others go on. */
  async tell() {
    const events = this.#news.splice(0);
    if (events.length > 0) await this.lab.ask("events", { events });
  }

  /** Every request of the program waits while this is done. */
  async shut(work) {
    this.#opened = work();
    await this.#opened;
  }

  async #serve(request, response) {
    const chunks = [];
    for await (const chunk of request) chunks.push(chunk);
    const asked = { method: request.method, url: request.url, headers: request.headers, body: Buffer.concat(chunks) };
    const target = classify(asked, this.#leads);
    const handle = async () => {
      await this.#opened;
      if (isWatch(asked)) return watch(this.lab.address, asked, response);
      return target ? this.#answer(asked, target) : this.#forward(asked);
    };
    const answer = await this.watchdog.track(Boolean(target), handle).catch((error) => {
      this.failure ??= error;
      return CUT;
    });
    if (answer === SILENCE) {
      await once(response, "close");
    } else if (answer === CUT) {
      response.destroy();
    } else if (answer) {
      respond(response, answer);
    }
  }

  async #answer(asked, { to, name, operation }) {
    if (this.#n === REQUESTS_MAX) {
      this.isExhausted = true;
      return SILENCE;
    }
    this.#n += 1;
    const count = (this.counts.get(operation) ?? 0) + 1;
    this.counts.set(operation, count);
    const call = { id: `${this.name}.${this.#began}.${this.#n}`, operation, kind: to.split("/")[0], to };
    const sent = objectIn(asked.body);
    const words = Object.entries(sent).filter(([, value]) => typeof value !== "object").map(([key, value]) => `${key}=${value}`);
    this.note("request_sent", { to: call.to, operation, summary: [operation, name, ...words].join(" ").slice(0, 120).toWellFormed() }, call.id);
    const forward = async () => {
      if (this.#news.length > EVENTS_IN_HEADER) await this.tell();
      const events = this.#news.splice(0);
      const trace = { request: call.id, from: this.name, lamport: this.#lamport, is_handed_on: true, events };
      const answer = await this.#forward(asked, { "fencepost-trace": ascii(JSON.stringify(trace)) });
      // A request that is refused has told the log nothing, perhaps. What is told twice counts once.
      if (answer.status >= 300) this.#news.unshift(...events);
      return answer;
    };
    const fault = this.pick(operation, count);
    this.hasStruck ||= Boolean(fault);
    const answer = fault ? await fault.strike({ door: this, lab: this.lab, call, forward }) : await forward();
    if (answer !== CUT && answer !== SILENCE) this.#noteAnswer(call, answer);
    return answer;
  }

  #noteAnswer({ id, to }, { status, body }) {
    const said = objectIn(body);
    if (to === API_SERVER && status < 300) {
      this.#leads ||= Boolean(said.spec?.holderIdentity);
      const summary = `stored, version ${said.metadata?.resourceVersion}`;
      return this.note("reply_received", { from: to, outcome: "stored", summary }, id);
    }
    if (status !== 200) return this.note("reply_failed", { from: to, reason: String(said.reason ?? status) }, id);
    const more = ["token", "value", "version"].filter((key) => said[key] !== undefined).map((key) => `${key} ${said[key]}`);
    const summary = [said.outcome, ...more].join(", ");
    return this.note("reply_received", { from: to, outcome: String(said.outcome), summary }, id);
  }

  /** Hands a request on, with these headers more. */
  async #forward(asked, more = {}) {
    const pending = send(this.lab.address, { ...asked, headers: { ...asked.headers, ...more } });
    this.#pending.add(pending);
    return pending.finally(() => this.#pending.delete(pending));
  }
}

/** JSON that may stand in a header. */
function ascii(json) {
  return json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
