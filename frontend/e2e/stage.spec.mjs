// What every page with a stage has in common.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { play } from "./goals.mjs";
import { LessonPage, assertAccessibleInBothThemes, browserForTests, chunksLoaded } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { DOUBLE_REFUND, LOST_DEPOSIT, publishedLesson } from "./published.mjs";
import { isUncovered } from "./rows.mjs";
import { RunningPage } from "./running-page.mjs";

const browser = browserForTests();
const LAPTOP = { width: 1366, height: 680 };
const PHONE = { width: 390, height: 664 };
const PAGES = [
  "/",
  LOST_DEPOSIT.link,
  "/lessons/the-coordinator-dies?rules=decided&step=freeze-money",
  "/lessons/redlock?rules=jump&step=two-holders",
  "/challenges/freeze-the-money",
];

/** Text under 12 px, and acts that are not on their card, box, gap or message. Runs in the page. */
function flaws() {
  const visible = [...document.querySelectorAll("#app *")].filter(
    (it) => it.checkVisibility() && it.textContent.trim(),
  );
  const isSmall = (it) => parseFloat(getComputedStyle(it).fontSize) < 12;
  const isMisplaced = (it) =>
    it.matches("button") &&
    /^(Step|Pause|Resume|Crash|Restart|Deliver)/.test(it.textContent) &&
    // A tab's obvious fault is a whole run up to a gap, which no card could show.
    !it.matches("[data-opening] > .report .control") &&
    !it.closest(".card-controls, .map-controls, .code-gap, .held-controls");
  return visible.filter((it) => isSmall(it) || isMisplaced(it)).map((it) => it.textContent);
}

for (const viewport of sweep([PHONE, LAPTOP])) {
  test(`at ${viewport.width} px, each act is on the thing that it affects, and no text is under 12 px`, () =>
    browser.visit({ viewport }, async (page) => {
      for (const url of PAGES) {
        await page.goto(url);
        await page.locator("#shell").waitFor({ state: "detached" });
        await page.locator("[data-act]").first().waitFor();
        await chunksLoaded(page);
        assert.deepEqual(await page.evaluate(flaws), [], url);
        if (viewport === LAPTOP) await assertAccessibleInBothThemes(page, url);
      }
    }));
}

test("a gap can pause either client, a live row has its status, and Inspect keeps the diagram in view", () =>
  browser.visit({ viewport: LAPTOP }, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await page.getByRole("group", { name: "Where to pause" }).getByRole("button", { name: "B" }).click();
    await system.press("Pause B before it writes", "Press Resume on B's card");
    const row = system.diagram.getByRole("button", { name: /^B to Ledger: read/ });
    assert.match(await row.getAttribute("data-status"), /^200 · [\d.]+ m?s$/);
    await system.button("Inspect").click();
    await page.getByRole("tab", { name: "Requests" }).and(page.locator(":focus")).waitFor();
    assert.equal(await page.evaluate(() => scrollY), 0);
    await page.waitForFunction(isUncovered, await system.button("Resume B").elementHandle());
  }));

test("on a phone, a goal's moves are in view, and Step names the line that it runs", () =>
  browser.visit({ viewport: PHONE }, async (page) => {
    const lesson = new LessonPage(page);
    for (const goal of [LOST_DEPOSIT, DOUBLE_REFUND]) {
      await lesson.openAt(goal);
      await play(lesson, ["Step A", "Step A"]);
      for (const part of await page.locator(".control").all()) await inView(part);
      assert.ok(await page.getByRole("button", { name: /^Step A/ }).getAttribute("data-detail"));
    }
    await lesson.openAt((await publishedLesson("two-accounts-one-decision")).step("phase-two"));
    await inView(page.getByRole("button", { name: "Crash Bob", exact: true }));
  }));

test("Inject faults leaves the stage in place, and its cards' buttons uncovered", () =>
  browser.visit({ viewport: LAPTOP }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(LOST_DEPOSIT);
    await lesson.showMe();
    const before = await lesson.diagram.boundingBox();
    await page.getByRole("button", { name: "Inject faults" }).click();
    await page.getByTestId("faults").waitFor();
    assert.deepEqual(await lesson.diagram.boundingBox(), before);
    await page.getByRole("button", { name: "Close" }).click();
    await page.setViewportSize(PHONE);
    await page.getByRole("button", { name: "Inject faults" }).click();
    await page.getByTestId("faults").waitFor();
    await page.waitForFunction(
      isUncovered,
      await page.getByRole("button", { name: "Crash the ledger" }).elementHandle(),
    );
  }));
