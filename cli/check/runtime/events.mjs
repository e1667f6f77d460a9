// Turns each wait in the learner's code into an output, and resumes it when the scheduler says so.

import { isInjected } from "./exceptions.mjs";
import { InputGate } from "./gate.mjs";
import { stopCheck, unsupported } from "./unsupported.mjs";
import { describe } from "./values.mjs";

/** @import { Output, Request, Response } from "../messages.js" */
/** @import { Section } from "./gate.mjs" */

const MAX_OUTPUTS = 1000;
const MAX_LOGS = 20;
const MAX_CAUGHT = 5;

const realWait = scheduler.wait.bind(scheduler);

export class Events {
  isRecorded = false;
  /** While a real transaction is open, workerd delivers no input, so the turn cannot end. */
  isInTransaction = false;
  /** @type {Output[]} */
  #outputs = [];
  /** @type {Map<number, { callback: (response: Response | null) => void, section: Section, delay?: number }>} */
  #waiting = new Map();
  #nextHandle = 1;
  #gate = new InputGate();
  /** Counts those that are open or waiting to open. */
  #criticalSections = 0;
  /** The first handle that was created since the gate closed. */
  #firstGatedHandle = 0;
  #nativeCalls = 0;
  /** @type {Set<string>} */
  #caught = new Set();

  /** @param {Output} output */
  emit(output) {
    if (this.#outputs.length < MAX_OUTPUTS) this.#outputs.push(output);
    else stopCheck(`Your class started over ${MAX_OUTPUTS} calls and timers at once. Look for a runaway loop.`);
  }

  /** @param {string} text */
  log(text) {
    if (this.isRecorded && this.#outputs.length < MAX_LOGS) this.emit({ type: "log", text });
  }

  /**
   * Records an exception that the learner's code caught, because it may be the cause of a violation.
   *
   * @param {unknown} exception
   */
  caught(exception) {
    if (!this.isRecorded || isInjected(exception) || this.#caught.size === MAX_CAUGHT) return;
    const error = describe(exception);
    if (!this.#caught.has(error)) this.emit({ type: "caught", error });
    this.#caught.add(error);
  }

  /** The console output and caught exceptions of a turn that `ctx.abort()` cut short. */
  takeNotes() {
    return this.#outputs.splice(0).filter(({ type }) => type === "log" || type === "caught");
  }

  /** Waits until the learner's code can do nothing more without another input. */
  async endTurn() {
    do await realWait(0);
    while (this.isInTransaction || this.#nativeCalls > 0);
    return { outputs: this.#outputs.splice(0), gate: this.#criticalSections > 0 ? this.#firstGatedHandle : null };
  }

  /**
   * Keeps the turn open until a call to workerd has finished.
   *
   * @template T
   * @param {PromiseLike<T>} call
   */
  async withinTurn(call) {
    this.#nativeCalls += 1;
    try {
      return await call;
    } finally {
      this.#nativeCalls -= 1;
    }
  }

  /**
   * @param {number} handle
   * @param {Response | null} response
   */
  resume(handle, response = null) {
    const waiting = this.#waiting.get(handle);
    if (!waiting) return;
    if (!this.#gate.admits(waiting.section)) {
      this.#gate.current.blocked.push(() => this.resume(handle, response));
      return;
    }
    this.#waiting.delete(handle);
    try {
      waiting.callback(response);
    } catch (error) {
      this.log(`Uncaught ${describe(error)}`);
    }
  }

  /**
   * @param {() => void} callback
   * @param {number} delay
   * @param {{ repeats?: boolean, isInternal?: boolean }} options the schedule does not show an internal timer
   */
  setTimer(callback, delay, options = {}, handle = this.#nextHandle++) {
    const fire = () => {
      if (options.repeats) this.setTimer(callback, delay, options, handle);
      callback();
    };
    this.#waiting.set(handle, { callback: fire, section: this.#gate.current, delay });
    this.emit({ type: "set_timer", handle, delay, is_internal: options.isInternal });
    if (this.isInTransaction) void realWait(0).then(() => this.#skipWait());
    return handle;
  }

  /**
   * Sets one of the runtime's own timeouts.
   *
   * @param {() => void} callback
   * @param {number} delay
   */
  setInternalTimer(callback, delay) {
    return this.setTimer(callback, delay, { isInternal: true });
  }

  /** Fires the shortest timer that an open transaction is waiting for. Nothing else can run or commit. */
  #skipWait() {
    if (!this.isInTransaction) return;
    const [shortest] = [...this.#waiting]
      .filter(([, { section }]) => section === this.#gate.current)
      .toSorted(([, a], [, b]) => Number(a.delay) - Number(b.delay));
    if (shortest) this.resume(shortest[0]);
  }

  /** @param {number} handle */
  clearTimer(handle) {
    if (this.#waiting.get(handle)?.delay === undefined) return;
    this.#waiting.delete(handle);
    this.emit({ type: "clear_timer", handle });
  }

  /** Ends the turn. That commits the writes so far, and lets the scheduler inject a crash. */
  async commit() {
    if (!this.isInTransaction) await new Promise((resolve) => this.setTimer(() => resolve(null), 0));
  }

  /**
   * Runs a critical section. Sections that start together run one after another.
   *
   * @template T
   * @param {() => Promise<T>} body
   */
  async exclusively(body) {
    if (this.isInTransaction) return body();
    if (this.#criticalSections++ === 0) this.#firstGatedHandle = this.#nextHandle;
    await this.commit();
    const section = this.#gate.enter();
    try {
      return await body();
    } finally {
      await this.commit();
      this.#gate.leave(section);
      this.#criticalSections -= 1;
      for (const retry of section.blocked) this.setTimer(retry, 0);
    }
  }

  /**
   * @param {string} account
   * @param {Request} request
   * @returns {Promise<Response | null>} null if the connection is lost
   */
  call(account, request) {
    if (this.isInTransaction) unsupported("calling a participant inside storage.transaction()", "Move the call out.");
    const handle = this.#nextHandle++;
    this.emit({ type: "request", handle, account, request });
    return new Promise((callback) => this.#waiting.set(handle, { callback, section: this.#gate.current }));
  }
}
