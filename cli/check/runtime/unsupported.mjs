// Ends the check without a verdict when the learner's code uses a feature that the checker cannot model.

import { position } from "./values.mjs";

/**
 * Outside the Durable Object, so that neither a `catch` block nor `ctx.abort()` can discard it.
 *
 * @type {string | null}
 */
let reason = null;

/** Returns the first reason since the last call, if there is one. */
export function takeStopReason() {
  const taken = reason;
  reason = null;
  return taken;
}

/** @param {string} text */
export function stopCheck(text) {
  reason ??= text;
}

/**
 * @param {string} feature
 * @param {string} advice
 * @returns {never}
 */
export function unsupported(feature, advice = "Remove it to get a verdict.") {
  const error = new Error(`The checker does not support ${feature}`);
  stopCheck(`${error.message}${position(error)}. ${advice}`);
  throw error;
}

/**
 * Returns a stand-in for an object, function or class. Any use of it ends the check.
 *
 * @param {string} feature
 * @returns {any}
 */
export function unsupportedApi(feature) {
  const stop = () => unsupported(feature);
  return new Proxy(Object, { apply: stop, construct: stop, get: stop });
}
