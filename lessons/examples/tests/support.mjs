// Starts a server for the test file that imports this module, and provides shorthands for calling it.

import assert from "node:assert/strict";
import { after, before } from "node:test";

import { eventually, Server } from "./server.mjs";

export const MAX_AMOUNT = 1_000_000_000_000;
export const HOUR = 3_600_000;
export const LIMIT = { timeout: 120_000 };

export const server = new Server();
before(() => server.start());
after(() => server.stop());

/** Calls a method, and checks the fields of its result that `expected` names. */
export async function expect(path, body, expected) {
  const result = await server.call(path, body);
  assert.deepEqual(result, { ...result, ...expected });
  return result;
}

export const range = (length) => Array.from({ length }, (_, index) => index);
export const open = (...names) =>
  Promise.all(names.map((name) => expect(`accounts/${name}/open`, { balance: 100 }, { outcome: "opened" })));
export const settled = (name, balance) =>
  expect(`accounts/${name}/read`, {}, { balance, available: balance, holds: [] });
export const finished = (id, outcome) =>
  eventually(() => expect(`transactions/${id}/status`, {}, { outcome, pending: [] }));
export const leg = (account, delta) => ({ account, delta });
export const transfer = (from, to, amount) => ({ legs: [leg(from, -amount), leg(to, amount)] });
