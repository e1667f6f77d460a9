// Measures what an experiment and the return to the script cost. See docs/performance.md.
//
// Each lesson gets its first fault after its first variant's last step, where the replay is longest.

import assert from "node:assert/strict";
import { test } from "node:test";

import { serverForTests } from "../../worker/tests/support.mjs";
import { watchLabs } from "./faults.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";

const EXPERIMENTS_PER_HOUR = 5;

// Without an hourly limit, the Worker counts fewer calls.
const holder = serverForTests({ LAB_REQUESTS_PER_HOUR: "10000" });
const browser = browserForTests();

/** @param {string} path */
const get = async (path) => (await fetch(holder.server.url + path)).json();

/**
 * @param {import("playwright-core").Page} page
 * @param {string} slug
 */
async function measure(page, slug) {
  /** @type {{ variant: string, step: string }[]} */
  const steps = (await get(`/lessons/${slug}.json`)).focus.steps;
  const last = steps.findLast(({ variant }) => variant === steps[0].variant);
  const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
  // The link is only previewed, so the fault's lab replays every step first, as it does after a return.
  await page.goto(`/lessons/${slug}?rules=${last?.variant}&step=${last?.step}`);
  await lesson.ready();
  if (await lesson.isAsked()) await lesson.answer(/./);
  await page.getByRole("button", { name: "Inject faults" }).click();
  await page.getByRole("group", { name: "Choose a fault" }).getByRole("button").first().click();
  await lesson.settled();
  assert.equal(await page.getByTestId("trouble").count(), 0, slug);
  assert.equal(labs.length, 1);
  const { usage } = await get(labs[0]);
  return [usage.requests, usage.rows_written];
}

test("the cost of an hour's experiments", async () => {
  /** @type {number[][]} */
  const costs = [];
  for (const { slug } of await get("/lessons/index.json")) {
    await browser.visit({ baseURL: holder.server.url }, async (/** @type {import("playwright-core").Page} */ page) => {
      costs.push(await measure(page, slug));
      console.log(slug, costs.at(-1));
    });
  }
  for (const [index, metric] of ["requests", "row writes"].entries()) {
    const hourly = costs.map((cost) => cost[index] * EXPERIMENTS_PER_HOUR).toSorted((a, b) => a - b);
    console.log(`${metric} per learner-hour: median ${hourly[hourly.length >> 1]}, most ${hourly.at(-1)}`);
  }
});
