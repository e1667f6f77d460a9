// Measures what the running system costs. See docs/performance.md.

import { test } from "node:test";

import { serverForTests } from "../../worker/tests/support.mjs";
import { watchLabs } from "./faults.mjs";
import { browserForTests } from "./pages.mjs";
import { RunningPage, THREE_FAULTS } from "./running-page.mjs";

// Without an hourly limit, the Worker counts fewer calls.
const holder = serverForTests({ LAB_REQUESTS_PER_HOUR: "10000" });
const browser = browserForTests();

for (const name of ["Lease", "Two-phase commit"]) {
  test(`the cost of ${name} until it stops by itself`, () =>
    browser.visit({ baseURL: holder.server.url }, async (/** @type {import("playwright-core").Page} */ page) => {
      const [system, labs] = [new RunningPage(page), watchLabs(page)];
      await system.open();
      await system.button(name).click();
      await system.press("Run", "stopped by itself");
      console.log(name, (await (await page.request.get(labs[0])).json()).usage);
    }));
}

test("the cost of a two-minute visit, which sees the three results and then runs each tab", () =>
  browser.visit(
    { baseURL: holder.server.url, reducedMotion: "no-preference" },
    async (/** @type {import("playwright-core").Page} */ page) => {
      const [system, labs] = [new RunningPage(page), watchLabs(page)];
      await system.open();
      for (const [button, result] of THREE_FAULTS) await system.press(button, result);
      for (const name of ["Lease", "Fencing token", "Two-phase commit"]) {
        await system.button(name).click();
        await system.press("Run", "stopped by itself");
      }
      const usages = await Promise.all(labs.map(async (lab) => (await (await page.request.get(lab)).json()).usage));
      console.table(usages);
    },
  ));
