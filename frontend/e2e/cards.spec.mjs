// The cards below a diagram, and how a phone keeps them with their story.

import assert from "node:assert/strict";
import { test } from "node:test";

import { flaws, smallText } from "./geometry.mjs";
import { GOALS, play } from "./goals.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";
import { LOST_DEPOSIT, publishedLesson } from "./published.mjs";
import { isUncovered } from "./rows.mjs";
import { LAPTOP, PHONE, RunningPage, isOnScreen } from "./running-page.mjs";

const browser = browserForTests();
const DRAWING = "#stage .stage-drawing";
const uncovered = async (locator) => locator.page().waitForFunction(isUncovered, await locator.elementHandle());
const afterScrolling = (page) =>
  page.evaluate(async () => {
    for (let frame = 0; frame < 4; frame += 1) await new Promise(requestAnimationFrame);
  });

test("on a phone, a goal's buttons stay put, and its win shows both reads and both writes", () =>
  browser.visit(PHONE, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(LOST_DEPOSIT);
    const [moves, places] = [GOALS["lose-deposit"].win, new Set()];
    for (const move of moves.slice(0, -1)) {
      await play(lesson, [move]);
      await afterScrolling(page);
      const { y, height } = await page.locator(".state-card").first().boundingBox();
      places.add(`${Math.round(y)}+${Math.round(height)}`);
      assert.deepEqual(await page.evaluate(flaws, DRAWING), []);
    }
    assert.equal(places.size, 1, [...places].join(", "));
    await play(lesson, moves.slice(-1));
    for (const row of [
      "A to Ledger: read",
      "B to Ledger: read: \\$100",
      "B to Ledger: write \\$120",
      "A to Ledger: write",
    ])
      await uncovered(lesson.diagram.getByRole("button", { name: new RegExp(`^${row}`) }));
  }));

test("on a phone, the header never covers a goal", () =>
  browser.visit(PHONE, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("two-accounts-one-decision")).step("phase-two"));
    for (const move of GOALS["phase-two"].win.slice(0, 3)) {
      await play(lesson, [move]);
      await afterScrolling(page);
      const [header, goal] = await Promise.all([page.getByRole("banner"), lesson.goal].map((it) => it.boundingBox()));
      assert.ok(goal.y >= header.y + header.height - 1, `after ${move}`);
      await uncovered(lesson.diagram.getByLabel(/^Bob/).last());
    }
  }));

test("on a phone, a lab without requests leaves the screen to its Quickstart", () =>
  browser.visit(PHONE, async (page) => {
    await page.goto("/labs");
    await page.getByRole("button", { name: "Create a lab" }).click();
    const quickstart = page.getByRole("tab", { name: "Quickstart" });
    await quickstart.waitFor();
    assert.ok((await quickstart.boundingBox()).y < PHONE.viewport.height / 2);
  }));

test("the rows and the cards follow the browser's font size", () =>
  browser.visit({ viewport: { width: 1800, height: 900 } }, async (page) => {
    const session = await page.context().newCDPSession(page);
    await session.send("Page.setFontSizes", { fontSizes: { standard: 24 } });
    const system = new RunningPage(page);
    await system.open();
    await system.loseDeposit();
    assert.deepEqual(await page.evaluate(smallText, 18), []);
    assert.deepEqual(await page.evaluate(flaws, DRAWING), []);
    const row = await system.diagram.getByRole("button", { name: /^A to Ledger: write/ }).boundingBox();
    const label = await page.locator(DRAWING).getByText("write $95").boundingBox();
    assert.ok(row.y - 3 <= label.y && label.y + label.height <= row.y + row.height, "a row's button is on its label");
  }));

test("the checks for cut and small text see the cards", () =>
  browser.visit(LAPTOP, async (page) => {
    await new RunningPage(page).open();
    await page.addStyleTag({ content: ".card-value > b { width: 1ch } .card-title { font-size: 9px !important }" });
    assert.match((await page.evaluate(flaws, DRAWING)).join(), /does not fit into its card/);
    assert.match((await page.evaluate(smallText, 12)).join(), /is 9.0 px/);
  }));

test("the focus stays on a row while two-phase commit runs", () =>
  browser.visit(LAPTOP, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await system.button("Two-phase commit").click();
    await system.button("Run").first().press("Enter");
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await system.diagram
      .getByRole("button", { name: /PREPARE/ })
      .first()
      .waitFor();
    const focused = page.locator(".stage-event:focus");
    await page.locator(".stage-event[tabindex='0']").focus();
    const name = await focused.getAttribute("aria-label");
    await system.diagram.getByRole("button", { name: "Many new events" }).waitFor();
    assert.equal(await focused.getAttribute("aria-label"), name);
    await isOnScreen(focused);
    await page.keyboard.press("Shift+Tab");
    await system.diagram.getByRole("button", { name: /new events/ }).waitFor({ state: "hidden" });
  }));
