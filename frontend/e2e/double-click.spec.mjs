// The second click of a double click or tap never activates a control that has just appeared.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, baseURL, browserForTests } from "./pages.mjs";
import { RETRIED_WRITE, LOST_DEPOSIT, STALE_WRITE } from "./published.mjs";
import { RunningPage } from "./running-page.mjs";
import { roomAtQuestion, serverAt } from "./scripted-room.mjs";

const browser = browserForTests();
const button = (page, name) => page.getByRole("button", { name });

/** Clicks `first`, and delivers the second click to `second`, as if it had appeared under the pointer. */
async function doubleClick(first, second) {
  await first.click();
  await second.dispatchEvent("click", { detail: 2 });
}

test("a double click or tap plays one move", () =>
  browser.visit({ viewport: { width: 390, height: 844 }, hasTouch: true }, async (page, context) => {
    const devtools = await context.newCDPSession(page);
    const doubleTap = async (control) => {
      const { x, y } = await control.boundingBox();
      const start = Date.now() / 1000;
      for (const [index, type] of ["touchStart", "touchEnd", "touchStart", "touchEnd"].entries()) {
        const touchPoints = type === "touchStart" ? [{ x: x + 20, y: y + 10 }] : [];
        await devtools.send("Input.dispatchTouchEvent", { type, touchPoints, timestamp: start + index * 0.06 });
      }
    };
    for (const press of [(control) => control.dblclick(), doubleTap]) {
      for (const [slug, name, id] of [
        ["lose-an-update", "Step A", "a"],
        ["freeze-the-money", "Deliver PREPARE to Alice", "prepare-alice"],
      ]) {
        await page.goto(`/challenges/${slug}`);
        await button(page, name).scrollIntoViewIfNeeded();
        await press(button(page, name));
        await page.waitForFunction(() => location.hash && !("settling" in document.body.dataset));
        assert.equal(await page.evaluate(() => location.hash), `#moves=${id}`);
      }
    }
  }));

test("a double click picks no fix", () =>
  browser.visit({}, async (page) => {
    await page.goto("/challenges/lose-an-update#moves=a.expire.b.b.b.a");
    await doubleClick(button(page, "Now fix it"), button(page, "Number the turns"));
    assert.equal(await button(page, "Number the turns").getAttribute("aria-pressed"), "false");

    await page.goto("/challenges/overdraw-alice#fix=");
    const fixes = button(page, "Check this fix");
    await fixes.first().click();
    await doubleClick(button(page, "All fixes"), fixes.last());
    assert.equal(await page.evaluate(() => location.hash), "#fix=");
  }));

test("a double click skips no question, confirms no dialog and leaves no lesson", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(LOST_DEPOSIT);
    await lesson.showMe();
    await doubleClick(lesson.next, button(page, "Show me"));
    await lesson.asked();
    assert.ok(await lesson.offersScript());
    await page.getByTestId("more").click();
    await doubleClick(button(page, "Start over"), button(page.getByRole("dialog"), "Start over"));
    await page.keyboard.press("Escape");
    await lesson.runToEnd();
    await page.getByRole("link", { name: /Next on the one-hour path/i }).waitFor();
    await lesson.next.dispatchEvent("click", { detail: 2 });
    await lesson.back.click();
    await lesson.shows(RETRIED_WRITE);
  }));

test("a double click does not change a vote", () =>
  browser.visit({}, async (page) => {
    const room = await roomAtQuestion(serverAt(baseURL));
    await page.goto(`/room/${room.code}`);
    const answer = (text) => page.getByTestId("prediction").getByText(text);
    const { right, wrong } = STALE_WRITE.question;
    await doubleClick(answer(right), answer(wrong));
    assert.ok(await page.getByRole("radio", { name: right }).isChecked());
  }));

test("a double click selects none of the text that replaces its button", () =>
  browser.visit({}, async (page) => {
    await page.clock.install();
    await new RunningPage(page).open();
    await page.clock.pauseAt(Date.now() + 60_000);
    await button(page, "Pause a client").click();
    const { x, y } = await page.getByRole("heading", { level: 1 }).boundingBox();
    await page.mouse.move(x + 10, y + 10);
    await page.mouse.down({ clickCount: 2 });
    assert.equal(await page.evaluate(() => String(getSelection())), "");
  }));
