// Turns each wait in the learner's code into an output, and resumes it when the scheduler says so.

import { EPOCH, realWait } from "./globals.mjs";
import { toJson } from "./values.mjs";

/** @import { Output, Response } from "../messages.js" */

const MAX_OUTPUTS = 1000;
const MAX_LOGS = 20;

export class Events {
  now = EPOCH;
  isRecorded = false;
  /** While a real transaction is open, workerd delivers no input, so the turn cannot end. */
  isInTransaction = false;
  /** @type {Output[]} */
  #outputs = [];
  /** @type {Map<number, (response: Response | null) => void>} */
  #waiting = new Map();
  #nextHandle = 1;
  #gate = 0;
  #criticalSections = 0;

  /** @param {Output} output */
  emit(output) {
    if (this.#outputs.length < MAX_OUTPUTS) this.#outputs.push(output);
    else
      this.#outputs[0] = {
        type: "invalid",
        reason: `Your class started over ${MAX_OUTPUTS} calls and timers at once. Look for a runaway loop.`,
      };
  }

  /** @param {string} text */
  log(text) {
    if (this.isRecorded && this.#outputs.length < MAX_LOGS) this.emit({ type: "log", text });
  }

  /**
   * Ends the check without a verdict, even if the learner's code catches the exception.
   *
   * @param {string} reason
   * @returns {never}
   */
  unsupported(reason) {
    this.emit({ type: "invalid", reason });
    throw new Error(reason);
  }

  /** Waits until the learner's code can do nothing more without another input. */
  async endTurn() {
    do await realWait(0);
    while (this.isInTransaction);
    return { outputs: this.#outputs.splice(0), gate: this.#criticalSections > 0 ? this.#gate : null };
  }

  /**
   * @param {number} handle
   * @param {Response | null} response
   */
  resume(handle, response = null) {
    const callback = this.#waiting.get(handle);
    this.#waiting.delete(handle);
    try {
      callback?.(response);
    } catch (error) {
      this.log(`Uncaught ${error}`);
    }
  }

  /**
   * @param {() => void} callback
   * @param {number} delay
   */
  setTimer(callback, delay, repeats = false, handle = this.#nextHandle++) {
    this.#waiting.set(handle, () => {
      if (repeats) this.setTimer(callback, delay, true, handle);
      callback();
    });
    this.emit({ type: "set_timer", handle, delay });
    // If the transaction is waiting for this timer, skip the wait: nothing else can run or commit.
    if (this.isInTransaction) void realWait(0).then(() => this.isInTransaction && this.resume(handle));
    return handle;
  }

  /**
   * Sets one of the runtime's own timeouts, which the schedule does not show as a timer.
   *
   * @param {() => void} callback
   * @param {number} delay
   */
  setInternalTimer(callback, delay) {
    const handle = this.#nextHandle++;
    this.#waiting.set(handle, callback);
    this.emit({ type: "set_timer", handle, delay, is_internal: true });
    return handle;
  }

  /** @param {number} handle */
  clearTimer(handle) {
    if (this.#waiting.delete(handle)) this.emit({ type: "clear_timer", handle });
  }

  /** Ends the turn. That commits the writes so far, and lets the scheduler inject a crash. */
  async commit() {
    if (!this.isInTransaction) await new Promise((resolve) => this.setTimer(() => resolve(null), 0));
  }

  /**
   * Closes the input gate: only the timers and calls that `section` starts can resume.
   *
   * @template T
   * @param {() => Promise<T>} section
   */
  async exclusively(section) {
    if (this.#criticalSections++ === 0) this.#gate = this.#nextHandle;
    try {
      await this.commit();
      const value = await section();
      await this.commit();
      return value;
    } finally {
      this.#criticalSections -= 1;
    }
  }

  /**
   * @param {string} account
   * @param {string} method
   * @param {unknown} argument
   * @returns {Promise<Response | null>} null if the connection is lost
   */
  call(account, method, argument) {
    if (this.isInTransaction) {
      this.unsupported(
        "The checker does not support calling a participant inside storage.transaction(). Move the call out.",
      );
    }
    const handle = this.#nextHandle++;
    this.emit({ type: "request", handle, account, request: { method, argument: toJson(argument) } });
    return new Promise((resolve) => this.#waiting.set(handle, resolve));
  }
}
