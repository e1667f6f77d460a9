// Types are not checked at runtime, so every RPC method validates its arguments before it writes.

import { InvalidInput } from "./errors";

/** The largest amount, balance or counter. Sums of these stay exact in a JavaScript number. */
export const MAX_AMOUNT = 1_000_000_000_000;

// Reject unknown fields: a misspelled `ifVersion` would turn a conditional write into an unconditional one.
export function rejectUnknown(fields: object): void {
  const [field] = Object.keys(fields);
  if (field !== undefined) throw new InvalidInput(`Unknown field \`${field}\`. API.md lists each method's fields.`);
}

// Fail closed: NaN and undefined make every comparison false, so they would pass a guard like `token < highWaterMark`.
export function checkInteger(field: string, value: number, min: number, max = Number.MAX_SAFE_INTEGER): void {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return;
  throw new InvalidInput(`${field} must be an integer from ${min} to ${max}.`);
}

export function checkId(field: string, value: string): void {
  if (typeof value === "string" && /^[\w-]{1,64}$/.test(value)) return;
  throw new InvalidInput(`${field} must be 1 to 64 letters, digits, hyphens or underscores.`);
}

export function checkText(field: string, value: string, maxBytes: number): void {
  if (typeof value === "string" && value.isWellFormed() && new TextEncoder().encode(value).length <= maxBytes) return;
  throw new InvalidInput(`${field} must be a string of at most ${maxBytes} bytes of UTF-8.`);
}

/** Checks an optional time in Unix milliseconds. */
export function checkTime(field: string, value: number | undefined): void {
  // The range covers 2001 to 2096, which catches timestamps in seconds or microseconds.
  if (value !== undefined) checkInteger(field, value, 1_000_000_000_000, 4_000_000_000_000);
}
