// Maps and queues. Native tests check their states and their geometry at every event.

import assert from "node:assert/strict";
import { test } from "node:test";

import { smallText } from "./geometry.mjs";
import { play } from "./goals.mjs";
import { LessonPage, assertAccessibleInBothThemes, browserForTests } from "./pages.mjs";
import { PROJECTOR, button, present } from "./presenting.mjs";

const browser = browserForTests();

const showsTally = (scope, name) => scope.getByRole("img", { name }).waitFor();

test("a map has text for a screen reader, and its sequence diagram is one click away", () =>
  browser.visit({}, async (page) => {
    await new LessonPage(page).open("blast-radius?rules=own&step=dies");
    await showsTally(page, "1 of 3 transfers stuck. $30 frozen.");
    await page.getByRole("list", { name: "In the picture" }).getByText("Alice: $30 frozen").waitFor();
    await assertAccessibleInBothThemes(page, "a map");
    await button(page, "Show sequence").press("Enter");
    await page
      .getByRole("button", { name: /COMMIT/ })
      .first()
      .waitFor();
    await button(page, "Show map").waitFor();
    await page.keyboard.press("Enter");
    await showsTally(page, "1 of 3 transfers stuck");
  }));

test("a crash applies to both designs, and can be undone from either", () =>
  browser.visit({}, async (page) => {
    await new LessonPage(page).open("blast-radius?rules=own&step=explore");
    const [shared, own] = ["One shared node", "One node per"].map((name) => page.getByRole("figure", { name }));
    await button(own, "Crash Coordinator 2").click();
    await button(own, "Crash Frank").click();
    await showsTally(shared, "3 of 3 transfers stuck. $90 frozen.");
    await showsTally(own, "2 of 3 transfers stuck. $60 frozen.");
    await assertAccessibleInBothThemes(page, "both designs");
    await button(own, "Crash Alice").click();
    await page.getByText("It took you 3 crashes").waitFor();
    await button(own, "Restart Alice").click();
    await button(shared, "Restart Coordinator 2").click();
    for (const design of [shared, own]) await showsTally(design, "1 of 3 transfers stuck. $30 frozen.");
  }));

test("a live queue grows with the load, and each report waits for those ahead of it", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("one-hot-key?rules=own&step=both");
    await lesson.goOn();
    await play(lesson, ["Fewer counters", "More shops"]);
    await showsTally(page, /^Done in/);
    assert.match(await lesson.badge.innerText(), /LIVE/);
    const bars = await page.getByRole("list", { name: "In the picture" }).getByRole("listitem").allTextContents();
    assert.equal(bars.length, 4);
    bars.forEach((bar, ahead) => assert.ok(Number(bar.match(/waited ([\d.]+) s/)[1]) >= ahead / 2, bar));
  }));

test("a clicker cuts the cycle on a legible map", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: the-bootstrap-cycle");
    const lesson = new LessonPage(page);
    await lesson.ready();
    while (!(await page.getByRole("img", { name: "The site is back" }).isVisible())) {
      assert.equal(await lesson.debrief.count(), 0);
      await page.keyboard.press("PageDown");
      await lesson.settled();
      assert.deepEqual(await page.evaluate(smallText, 18), []);
    }
  }));
