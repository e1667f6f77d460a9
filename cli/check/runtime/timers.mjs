// Timers that fire when the scheduler says so. As on workerd, they have Node's interface.

/** @import { Events } from "./events.mjs" */
/** @typedef {(...args: unknown[]) => void} Callback */
/** @typedef {{ signal?: AbortSignal }} Options */

const { AsyncLocalStorage } = process.getBuiltinModule("node:async_hooks");
const PROMISIFY = Symbol.for("nodejs.util.promisify.custom");

class Timeout {
  #events;
  #start;
  #handle;
  #hasRef = true;

  /**
   * @param {Events} events
   * @param {() => void} callback
   * @param {unknown} ms
   * @param {boolean} repeats
   */
  constructor(events, callback, ms, repeats) {
    // At least 1 ms, so that a polling loop lets virtual time advance.
    const delay = Math.min(Math.max(Math.ceil(Number(ms)) || 1, 1), 2 ** 31);
    const bound = AsyncLocalStorage.bind(callback);
    this.#events = events;
    this.#start = () => events.setTimer(bound, delay, { repeats });
    this.#handle = this.#start();
  }

  refresh() {
    this.close();
    this.#handle = this.#start();
    return this;
  }

  close() {
    this.#events.clearTimer(this.#handle);
    return this;
  }

  ref() {
    this.#hasRef = true;
    return this;
  }

  unref() {
    this.#hasRef = false;
    return this;
  }

  hasRef() {
    return this.#hasRef;
  }

  [Symbol.dispose]() {
    this.close();
  }

  [Symbol.toPrimitive]() {
    return this.#handle;
  }
}

/**
 * @param {Events} events
 * @param {unknown} ms
 * @param {AbortSignal} [signal]
 * @returns {Promise<void>}
 */
function wait(events, ms, signal) {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const timeout = new Timeout(events, resolve, ms, false);
    signal?.addEventListener("abort", () => {
      timeout.close();
      reject(signal.reason);
    });
  });
}

/**
 * The module `node:timers/promises`.
 *
 * @param {Events} events
 */
function promiseTimers(events) {
  /** @type {(ms: unknown, value?: unknown, options?: Options) => Promise<unknown>} */
  const sleep = async (ms, value, { signal } = {}) => {
    try {
      await wait(events, ms, signal);
      return value;
    } catch (cause) {
      throw Object.assign(new Error("The operation was aborted", { cause }), { name: "AbortError", code: "ABORT_ERR" });
    }
  };
  return {
    setTimeout: sleep,
    setImmediate: (/** @type {unknown} */ value, /** @type {Options} */ options) => sleep(0, value, options),
    /** @type {(ms: unknown, value?: unknown, options?: Options) => AsyncGenerator<unknown>} */
    async *setInterval(ms, value, options) {
      for (;;) yield await sleep(ms, value, options);
    },
    scheduler: {
      wait: (/** @type {unknown} */ ms, /** @type {Options} */ options) => sleep(ms, undefined, options),
      yield: () => sleep(0),
    },
  };
}

/**
 * Replaces the global timers, and returns the module `node:timers`.
 *
 * @param {Events} events
 */
export function installTimers(events) {
  const promises = promiseTimers(events);
  /** @type {(repeats: boolean) => (callback: Callback, ms?: number, ...args: unknown[]) => Timeout} */
  const timer =
    (repeats) =>
    (callback, ms, ...args) =>
      new Timeout(events, () => callback(...args), ms, repeats);
  const once = Object.assign(timer(false), { [PROMISIFY]: promises.setTimeout });
  const clear = (/** @type {unknown} */ timeout) => events.clearTimer(Number(timeout));
  const functions = {
    setTimeout: once,
    setInterval: timer(true),
    setImmediate: (/** @type {Callback} */ callback, /** @type {unknown[]} */ ...args) => once(callback, 0, ...args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  Object.assign(globalThis, functions);
  scheduler.wait = (ms, options) => wait(events, ms, options?.signal);
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    once(() => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")), ms);
    return controller.signal;
  };
  return { ...functions, promises };
}
