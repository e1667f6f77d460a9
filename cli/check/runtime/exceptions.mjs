// Observes the rejections that the learner's code handles. `../bundle.mjs` instruments its `catch` blocks.

/** @type {WeakSet<object>} */
const injected = new WeakSet();

/**
 * An error that the schedule already shows as a fault or a response.
 *
 * @param {string} message
 * @param {object} properties
 */
export function injectedError(message, properties) {
  const error = Object.assign(new Error(message), properties);
  injected.add(error);
  return error;
}

/** @param {unknown} error */
export const isInjected = (error) => error instanceof Error && injected.has(error);

const { then } = Promise.prototype;
const { allSettled, any } = Promise;
/** `Promise.all`, `finally` and the like only pass a rejection on. Unlike bound functions, their handlers have no name. */
const isBuiltIn = (/** @type {Function} */ handler) => handler.name === "" && String(handler).includes("[native code]");

/**
 * Patching `Promise` slows down the whole isolate, so call this only for a recorded schedule.
 *
 * @param {(error: unknown) => void} onCaught
 */
export function observeRejections(onCaught) {
  /** @param {Function} handler */
  const observed = (handler) => (/** @type {unknown} */ error) => {
    onCaught(error);
    return handler(error);
  };
  // oxlint-disable-next-line no-extend-native, unicorn/no-thenable
  Promise.prototype.then = function (onFulfilled, onRejected) {
    const isHandled = typeof onRejected === "function" && !isBuiltIn(onRejected);
    return /** @type {any} */ (then.call(this, onFulfilled, isHandled ? observed(onRejected) : onRejected));
  };

  /** @param {(promises: any[]) => Promise<unknown>} combinator */
  const observing = (combinator) => (/** @type {Iterable<unknown>} */ values) => {
    const promises = Array.from(values, (value) => Promise.resolve(value));
    for (const promise of promises) void then.call(promise, undefined, onCaught);
    return combinator.call(Promise, promises);
  };
  Object.assign(Promise, { allSettled: observing(allSettled), any: observing(any) });
}
