// Replaces the clock, timers and randomness, so that a schedule runs the same way every time.

import { describe } from "./values.mjs";

/** Virtual time starts in the future, so workerd stores alarms but never fires them itself. */
export const EPOCH = Date.UTC(2100, 0);

const RealDate = Date;
export const realNow = Date.now;
export const realWait = scheduler.wait.bind(scheduler);

/**
 * @param {import("./events.mjs").Events} events
 * @param {number} seed differs after each restart
 */
export function installGlobals(events, seed) {
  installClock(() => events.now);
  installTimers(events);
  installRandomness(seed);
  const log = (/** @type {unknown[]} */ ...values) => events.log(values.map(describe).join(" "));
  Object.assign(console, { debug: log, error: log, info: log, log, warn: log });
  Object.assign(globalThis, {
    fetch: () => events.unsupported("Your class calls fetch(), which the checker does not support. Remove the call."),
  });
}

/** @param {() => number} now */
function installClock(now) {
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now()], subclass),
  });
  performance.now = now;
}

/** @param {import("./events.mjs").Events} events */
function installTimers(events) {
  /**
   * @param {boolean} repeats
   * @returns {(callback: (...args: unknown[]) => void, ms?: number, ...args: unknown[]) => number}
   */
  const timer =
    (repeats) =>
    (callback, ms, ...args) => {
      // At least 1 ms, so that a polling loop lets virtual time advance.
      const delay = Math.min(Math.max(Math.ceil(Number(ms)) || 1, 1), 2 ** 31);
      return events.setTimer(() => callback(...args), delay, repeats);
    };
  const once = timer(false);
  const clear = (/** @type {number} */ handle) => events.clearTimer(handle);
  Object.assign(globalThis, { setTimeout: once, setInterval: timer(true), clearTimeout: clear, clearInterval: clear });

  scheduler.wait = (ms, { signal } = {}) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      signal?.addEventListener("abort", () => reject(signal.reason));
      once(() => resolve(), ms);
    });
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    once(() => controller.abort(new DOMException("The operation timed out.", "TimeoutError")), ms);
    return controller.signal;
  };
}

/** @param {number} seed */
function installRandomness(seed) {
  // Xorshift32. The multiplication spreads small seeds over all the bits.
  let state = Math.imul(seed, 0x9e3779b1);
  const random = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
  Math.random = random;
  crypto.randomUUID = () =>
    "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", () => Math.floor(random() * 16).toString(16));
  crypto.getRandomValues = (array) => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(bytes.map(() => random() * 256));
    return array;
  };
}
