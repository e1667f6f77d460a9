// Everybody can use it: by keyboard alone, on a phone, with a screen reader, in the dark.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, assertAccessible, assertAccessibleInBothThemes, browserForTests, chunksLoaded, openTab } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { FENCING_FIX, HOLDER, LEASE, LOST_DEPOSIT, PREDICTED_WRITE } from "./published.mjs";
import { isUncovered } from "./rows.mjs";

const browser = browserForTests();

test("axe finds nothing on the first page", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    await home.lesson("The fence").waitFor();
    await assertAccessibleInBothThemes(page, "before a run");
    await home.pauseA();
    await page.getByRole("heading", { name: "B has finished a deposit" }).waitFor();
    await page.getByRole("button", { name: "More faults for Client A" }).click();
    await page.getByRole("button", { name: "Partition A" }).waitFor();
    await assertAccessibleInBothThemes(page, "with a run's tools");
  }));

test("axe finds nothing in a lesson", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await assertAccessibleInBothThemes(page, "introduction");
    await lesson.openAt(PREDICTED_WRITE);
    await assertAccessibleInBothThemes(page, "question", ".prose");
    await lesson.answer(PREDICTED_WRITE.question.right);
    await assertAccessibleInBothThemes(page, "verdict");
    for (const tab of ["Source", "Transcript"]) {
      await openTab(page, tab);
      await assertAccessibleInBothThemes(page, tab, ".dock");
    }
    await page.getByTestId("break").click();
    await assertAccessibleInBothThemes(page, "tray", ".tray");
    await page.keyboard.press("Escape");
    await page.getByTestId("more").click();
    await assertAccessibleInBothThemes(page, "menu", ".transport");
    await page.getByRole("button", { name: "Shortcuts" }).click();
    await assertAccessibleInBothThemes(page, "keys", "dialog[open]");
    await page.keyboard.press("Escape");
    await lesson.openAt(HOLDER.last);
    await lesson.runToEnd();
    await assertAccessibleInBothThemes(page, "debrief");
  }));

test("a lesson can be taken with the keyboard alone, and the focus is seen", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    // The second press at the goal plays its script.
    for (const step of [HOLDER.first, LOST_DEPOSIT, LOST_DEPOSIT, HOLDER.step("repair")]) {
      await page.keyboard.press("ArrowRight");
      await lesson.shows(step);
    }
    await lesson.asked();
    // Next leads to the question; from there Tab reaches the suggested edits.
    await page.keyboard.press("ArrowRight");
    const right = lesson.repair.getByRole("button", { name: FENCING_FIX }).and(page.locator(":focus"));
    for (let presses = 0; presses < 4 && !(await right.isVisible()); presses += 1) await page.keyboard.press("Tab");
    assert.notEqual(await right.evaluate((it) => getComputedStyle(it).outlineStyle), "none");
    await page.keyboard.press("Enter");
    await lesson.repairHolds.waitFor();
    await page.keyboard.press("ArrowLeft");
    assert.equal(await lesson.step(), LOST_DEPOSIT.number);
    await page.keyboard.press("1");
    assert.equal(await lesson.step(), 1);
    await page.keyboard.press("Shift+ArrowLeft");
    assert.match(await lesson.badge.innerText(), /RECORDED/);
    await page.keyboard.press("End");
    await lesson.settled();
    await page.keyboard.press("?");
    await page.getByRole("dialog", { name: "Shortcuts" }).waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("dialog", { name: "Shortcuts" }).waitFor({ state: "hidden" });
    for (let presses = 0; presses < 12 && !(await lesson.debrief.isVisible()); presses += 1) {
      await page.keyboard.press("ArrowRight");
      await lesson.settled();
    }
    assert.ok(await lesson.debrief.isVisible());
  }));

test("whoever starts a lesson by keyboard finds the focus at what comes next", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await page.getByRole("button", { name: "Start", exact: true }).focus();
    await page.keyboard.press("Enter");
    await lesson.shows(HOLDER.first);
    assert.equal(await page.evaluate(() => document.activeElement.dataset.testid), "next");
  }));

test("a digit marks an option of the open question, and the key for Next answers with it", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(PREDICTED_WRITE);
    const second = lesson.prediction.getByRole("radio", { includeHidden: true }).nth(1);
    await page.keyboard.press("2");
    assert.ok(await second.isChecked());
    assert.equal(await lesson.step(), PREDICTED_WRITE.number);
    // The first presses may scroll to the end of the text, and one leads to the question.
    for (let presses = 0; presses < 12 && (await lesson.isAsked()); presses += 1) {
      await page.keyboard.press("PageDown");
      await page.waitForTimeout(200);
    }
    await lesson.settled();
    await page.locator("[data-testid=prediction][data-state=answered]").waitFor();
    assert.ok(await second.isChecked());
  }));

test("a phone needs no sideways scrolling, and Next is in reach", () =>
  browser.visit({ viewport: { width: 390, height: 844 }, hasTouch: true }, async (page) => {
    const isWide = () =>
      page.evaluate(() => document.documentElement.scrollWidth > document.documentElement.clientWidth);
    const home = new HomePage(page);
    await home.open();
    assert.equal(await isWide(), false);
    assert.ok(await page.getByRole("button", { name: "Pause A", exact: true }).isVisible());
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    assert.equal(await isWide(), false);
    await lesson.openAt(HOLDER.last);
    await lesson.runToEnd();
    assert.equal(await isWide(), false);
    for (const tab of ["Objects", "Source", "Transcript"]) {
      await openTab(page, tab);
      await chunksLoaded(page);
      assert.equal(await isWide(), false, tab);
    }
    const box = await lesson.next.boundingBox();
    assert.ok(box.y + box.height <= 844);
  }));

test("on a phone the path shows an open question and its verdict above the diagram", () =>
  browser.visit({ viewport: { width: 390, height: 844 }, hasTouch: true }, async (page) => {
    const lesson = new LessonPage(page);
    const top = async (locator) => (await locator.boundingBox()).y;
    const stage = page.getByRole("region", { name: "Diagram" });
    const repair = HOLDER.step("repair");
    await lesson.open("the-paused-holder");
    for (let step = 1; step < repair.position; step += 1) {
      await lesson.goOn();
      await inView(page.getByRole("heading", { level: 1 }));
      const heading = await top(page.getByRole("heading", { level: 1 }));
      assert.ok(heading > 0 && heading < (await top(stage)), `step ${step}`);
    }
    await lesson.showMe();
    await lesson.ask();
    await inView(page.getByRole("slider", { name: "A's pause" }));
    await assertAccessible(page, "question");
    await lesson.suggest(FENCING_FIX);
    await page.waitForFunction(isUncovered, await lesson.repairHolds.elementHandle());
    await assertAccessible(page, "verdict");
  }));

test("on a phone an open panel does not take the reader away from the step", () =>
  browser.visit({ viewport: { width: 390, height: 844 }, hasTouch: true }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open(LEASE.slug);
    await lesson.run();
    for (const tab of ["Source", "Transcript"]) {
      await openTab(page, tab);
      await lesson.run();
      const { y } = await page.getByRole("heading", { level: 1 }).boundingBox();
      assert.ok(y > 0 && y < 844, `${tab}: ${y}`);
    }
  }));

test("the transcript tells each event once, and one polite sentence goes with the cursor", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    // An empty or hidden live region announces nothing.
    const regions = page.locator("[aria-live=polite]").filter({ hasText: /\S/, visible: true });
    assert.equal(await regions.count(), 1);
    const spoken = await regions.innerText();
    const lines = await lesson.transcript();
    assert.ok(lines.at(-1).includes(spoken.trim().slice(0, 20)), `${lines.at(-1)} / ${spoken}`);
  }));
