// What the page says after chains of faults on Durable Objects. The native oracle covers many more
// chains in the simulator.

import assert from "node:assert/strict";
import { test } from "node:test";

import { chooseNode, entries } from "./faults.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { openExample, openFaults } from "./sandbox-page.mjs";

const browser = browserForTests();
const STALE = "Write with a stale token";
const LATE = "Write after the lease expires";

const stage = (page) => page.locator("#stage");
const card = (page, name) => stage(page).getByRole("button", { name });
const stake = (page, text) => new LessonPage(page).stake.getByText(text).waitFor();

/** Opens a lesson after one of its steps, or a sandbox example. */
async function open(page, path) {
  const lesson = new LessonPage(page);
  if (path === "/lab") return openExample(page).then(() => lesson.ready());
  await page.goto(path);
  await lesson.ready();
  if (await lesson.isAsked()) await lesson.answer(/./);
  if (await lesson.waitsForHand()) await lesson.next.click();
  await lesson.settled();
}

/** Runs an entry live, and waits for its caption. */
async function choose(page, title, caption) {
  if (!(await page.getByTestId("faults").isVisible()))
    await page.getByRole("button", { name: "Inject faults" }).click();
  await entries(page, title).click();
  await stage(page).locator(".stage-caption").getByText(caption).waitFor();
  await new LessonPage(page).settled();
  assert.equal(await page.getByTestId("badge").getAttribute("data-state"), "live");
}

test("each lost update is reported once, and a later crash is not blamed for it", () =>
  browser.visit({}, async (page) => {
    await open(page, "/lessons/the-paused-holder?rules=unguarded&step=works");
    await choose(page, LATE, "B's $20 is lost. The balance should be $115.");
    await stake(page, /✕ lost update$/);
    await choose(page, LATE, "A's $5 debit is lost. The balance should be $130. $20 went missing earlier.");
    await choose(page, "Crash the ledger", "its storage survives");
    await card(page, "$15 went missing earlier").waitFor();
    await stage(page).getByText("on disk: $115", { exact: true }).waitFor();
    await stake(page, "lost update earlier");
    await assertAccessible(page, "earlier damage");
  }));

test("a fence that is turned on after damage gets its credit, also after a reload", () =>
  browser.visit({}, async (page) => {
    await open(page, "/lab");
    const setFencing = async (name) => {
      await openFaults(page);
      await page.getByRole("button", { name: "All controls" }).click();
      await chooseNode(page, "Ledger");
      await page.getByRole("group", { name: "Fencing" }).getByRole("button", { name }).click();
      await page.getByRole("button", { name: "All controls" }).click();
    };
    // The command takes its turn before its code has loaded, so the next press cannot overtake it.
    await openFaults(page);
    await entries(page, STALE).waitFor();
    const download = Promise.withResolvers();
    await page.route("**/*.wasm*", (route) => download.promise.then(() => route.continue()));
    await page.route("**/api/labs/**", (route) => download.promise.then(() => route.continue()));
    await setFencing("No check");
    await page.locator("[data-testid=faults][aria-busy=true]").waitFor();
    download.resolve();
    await choose(page, STALE, "B's $20 is lost");
    await setFencing("Token ≥ high-water mark");
    await choose(page, STALE, /is rejected.*\$20 went missing earlier/);
    await card(page, "stale write blocked: $115 is safe").waitFor();
    await page.waitForURL(/step=4/);
    await page.reload();
    await card(page, "stale write blocked: $115 is safe").waitFor();
    assert.equal((await new LessonPage(page).invariants()).match(/ earlier$/gm).length, 3);
  }));

test("Partition Bob acts on the transfer on screen, and Bob can vote no", () =>
  browser.visit({}, async (page) => {
    await open(page, "/lessons/the-decision-you-make-twice?rules=repaired&step=lost");
    await choose(page, "Partition Bob", "Bob voted yes, and can't commit or abort alone.");
    await new LessonPage(page).showsBalances({ alice: 50, bob: 100 });
    await choose(page, "Heal", "Transfer tx-1 is complete.");
    await choose(page, "Bob votes no", /Bob votes no.*moves no money/);
  }));
