// The legs of a transfer: how much each account gains or loses.

import { InvalidInput } from "./errors";
import { checkId, checkInteger, MAX_AMOUNT, rejectUnknown } from "./validate";

const MAX_LEGS = 16;

export type Leg = { account: string; delta: number };

export function checkLegs(legs: Leg[]): void {
  if (!Array.isArray(legs) || legs.length < 2 || legs.length > MAX_LEGS) {
    throw new InvalidInput(`legs must be an array of 2 to ${MAX_LEGS} entries.`);
  }
  for (const leg of legs) {
    if (typeof leg !== "object" || leg === null || Array.isArray(leg)) throw new InvalidInput("legs must be objects.");
    const { account, delta, ...unknown } = leg;
    rejectUnknown(unknown);
    checkId("account", account);
    checkInteger("delta", delta, -MAX_AMOUNT, MAX_AMOUNT);
  }
  // One leg per account: a participant would take a second leg for a duplicate, and drop it.
  if (new Set(legs.map((leg) => leg.account)).size < legs.length) {
    throw new InvalidInput("legs must name each account only once.");
  }
  if (legs.reduce((sum, leg) => sum + leg.delta, 0) !== 0) throw new InvalidInput("legs must add up to zero.");
}

// Legs are a set: a client that builds them from a hash map can retry with another order.
export function isSameTransfer(a: Leg[], b: Leg[]): boolean {
  const isInB = (leg: Leg) => b.some(({ account, delta }) => account === leg.account && delta === leg.delta);
  return a.length === b.length && a.every(isInB);
}
