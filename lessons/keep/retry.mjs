// Repeats a recipe's call until it returns an outcome.
//
//   const refund = { account: "bob", id: "refund-10", amount: 100 };
//   await retry(() => adjust(pool, refund));

import { setTimeout as sleep } from "node:timers/promises";

const PERMANENT_CODES = [
  /^(invalid|not_found|key_reused|unsettled|misconfigured)$/,
  // PostgreSQL's SQLSTATEs for bad values, logins, databases and statements.
  /^(22|23|28|3D|42|54)\w{3}$/,
];

/**
 * Throws a permanent error at once, and any other when the time is up. Neither
 * is an outcome, so a later try must use the same key.
 * @template T
 * @param {() => Promise<T>} call It must send the same key and arguments.
 * @param {number} limitMs The default outlasts another caller's renewals.
 */
export async function retry(call, limitMs = 15 * 60_000) {
  if (typeof call !== "function" || !Number.isSafeInteger(limitMs)) {
    throw new TypeError("Pass a function, and a limit in whole milliseconds.");
  }
  const deadline = performance.now() + limitMs;
  for (let delayMs = 50; ; delayMs = Math.min(2 * delayMs, 5000)) {
    try {
      return await call();
    } catch (error) {
      const { code } = Object(error);
      if (PERMANENT_CODES.some((pattern) => pattern.test(code))) throw error;
      if (performance.now() >= deadline) throw error;
    }
    // A random share of the delay keeps competing callers apart.
    await sleep(Math.random() * delayMs);
  }
}
