// Repeats a recipe's call until it returns an outcome.
//
//   const refund = { account: "bob", id: "refund-10", amount: 100 };
//   await retry(() => adjust(pool, refund));

import { setTimeout as sleep } from "node:timers/promises";

const PERMANENT_CODES = [
  /^(invalid|not_found|key_reused|misconfigured)$/,
  // PostgreSQL's SQLSTATEs for bad values, logins, databases and statements.
  /^(22|23|28|3D|42|54)\w{3}$/,
];

/**
 * Throws a permanent error at once, a likely bug after five attempts, and any
 * other error when the time is up. None is an outcome, so a later try must use
 * the same key.
 * @template T
 * @param {() => Promise<T>} call It must send the same key and arguments.
 * @param {number} limitMs The default outlasts another caller's renewals.
 * @param {(error: unknown) => void} onRetry Gets each error that isn't thrown.
 */
export async function retry(call, limitMs = 15 * 60_000, onRetry = warn) {
  const areFunctions = [call, onRetry].every((f) => typeof f === "function");
  if (!areFunctions || !Number.isSafeInteger(limitMs)) {
    throw new TypeError("Pass a function, whole milliseconds and a function.");
  }
  const deadline = performance.now() + limitMs;
  let bugsInARow = 0;
  for (let delayMs = 50; ; delayMs = Math.min(2 * delayMs, 5000)) {
    try {
      return await call();
    } catch (error) {
      const { code } = Object(error);
      if (PERMANENT_CODES.some((pattern) => pattern.test(code))) throw error;
      bugsInARow = isLikelyBug(error) ? bugsInARow + 1 : 0;
      if (bugsInARow === 5 || performance.now() >= deadline) throw error;
      onRetry(error);
    }
    // A random share of the delay keeps competing callers apart.
    await sleep(Math.random() * delayMs);
  }
}

/** @param {unknown} error */
function isLikelyBug(error) {
  const { name, cause } = Object(error);
  // `fetch` reports a network failure, such as ECONNRESET, as a TypeError.
  if (/^(E(?!RR_)|UND_ERR_)/.test(cause?.code)) return false;
  return /^(Type|Reference|Range|Syntax|Assertion)Error$/.test(name);
}

/** @param {unknown} error */
function warn(error) {
  console.warn(`Retrying after ${error}`);
}
