// A visit fails on any page error, and tolerates only the network errors that it names.

import assert from "node:assert/strict";
import { test } from "node:test";

import { browserForTests } from "./pages.mjs";

const browser = browserForTests();

/** Runs `script` in a second tab of a visit that expects a 404, and waits until it reports `event`. */
function visitWith(t, event, script) {
  t.mock.method(console, "error", () => {});
  return browser.visit({ networkErrors: [404] }, async (_, context) => {
    await context.route("**/status/*", (route) => route.fulfill({ status: Number(route.request().url().slice(-3)) }));
    const tab = await context.newPage();
    await tab.goto("/status/200");
    await Promise.all([context.waitForEvent(event), tab.evaluate(script)]);
  });
}

test("a visit tolerates the network errors that it names", (t) => visitWith(t, "console", "void fetch('404')"));

for (const [what, event, script, reported] of [
  ["an uncaught exception", "weberror", "setTimeout(() => { throw new Error('unreachable') })", /unreachable/],
  ["a panic message", "console", "console.error('panicked at status of 404')", /panicked/],
  ["another network error", "console", "void fetch('503')", /status of 503/],
]) {
  test(`${what} in any tab fails a visit`, (t) => assert.rejects(visitWith(t, event, script), reported));
}
