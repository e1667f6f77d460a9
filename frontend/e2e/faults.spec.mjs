// The list of faults: two clicks to a live result, and the way back to a lesson's script.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY, sweep } from "../../xtask/test-support/sweep.mjs";
import { entries } from "./faults.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { PREDICTED_WRITE, STALE_WRITE } from "./published.mjs";

const browser = browserForTests();
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const button = (page, name) => page.getByRole("button", { name, exact: true });
const caption = (page, text) => page.locator("#stage .stage-caption").getByText(text);
const offScript = (page) => page.getByTestId("off-script");

const FAULTS = [
  {
    title: "Pause A until",
    slug: "before-the-first-write",
    result: /A is paused, and doesn't know/,
  },
  {
    title: "Write with a stale token",
    slug: "before-the-first-write",
    result: /with token 1 is rejected/,
  },
  {
    title: "Crash the coordinator before it tells anyone",
    slug: "the-coordinator-dies",
    result: /Alice and Bob voted yes/,
  },
];

async function tabTo(control) {
  await control.waitFor();
  for (let presses = 0; presses < 80; presses += 1) {
    if (await control.evaluate((node) => node === document.activeElement)) return;
    await control.page().keyboard.press("Tab");
  }
  assert.fail("Tab does not reach the control");
}

const INPUTS = {
  mouse: [{ reducedMotion: "no-preference" }, (control) => control.click()],
  touch: [PHONE, (control) => control.tap()],
  keyboard: [{}, (control) => tabTo(control).then(() => control.page().keyboard.press("Enter"))],
};

for (const [index, [input, [options, press]]] of sweep(Object.entries(INPUTS)).entries()) {
  const { title, slug, result } = FAULTS[index];
  test(`"${title}" runs live after two clicks (${input})`, (t) =>
    browser.visit(options, async (page) => {
      await page.addInitScript(() => {
        localStorage.clear();
        globalThis.clicks = [];
        addEventListener("click", () => globalThis.clicks.push(performance.now()), true);
      });
      await page.goto(`/lessons/${slug}`);
      await new LessonPage(page).ready();
      await press(button(page, "Inject faults"));
      await press(entries(page, title));
      await caption(page, result).waitFor();
      const { clicks, now } = await page.evaluate(() => ({ clicks: globalThis.clicks, now: performance.now() }));
      t.diagnostic(`${title}: ${clicks.length} clicks, ${Math.round(now - clicks.at(-1))} ms`);
      assert.ok(clicks.length <= 2);
      assert.equal(await page.getByTestId("badge").getAttribute("data-state"), "live");
      assert.equal(await page.getByTestId("trouble").count(), 0);
    }));
}

test("Next undoes a manual command first, and Back to step N keeps the answer after a reload", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(PREDICTED_WRITE.previous);
    await button(page, "Inject faults").click();
    await button(page, "Pause B").click();
    await button(page, `Back to step ${PREDICTED_WRITE.previous.number}`).waitFor();
    await assertAccessible(page, "off the script");
    await lesson.predict(PREDICTED_WRITE.question.right);
    const graded = await lesson.prediction.innerText();
    assert.match(graded, /^Correct/i);
    assert.equal(await offScript(page).count(), 0);

    await button(page, "Inject faults").click();
    await entries(page, "Crash the ledger").dblclick();
    await entries(page, "Restart the ledger").waitFor();
    // A reload during an experiment discards its lab.
    await lesson.settled();
    await page.reload();
    await caption(page, /crashes and stays down/).waitFor();
    assert.equal(await lesson.prediction.innerText(), graded);
    assert.equal((await lesson.transcript()).filter((line) => line.includes("An experiment begins")).length, 1);
    await button(page, `Back to step ${PREDICTED_WRITE.number}`).click();
    await offScript(page).waitFor({ state: "detached" });
    await lesson.ready();
    assert.equal(await lesson.prediction.innerText(), graded);
    await lesson.runToEnd();
    assert.equal(await page.getByTestId("trouble").count(), 0);
  }));

test("a presenter's experiment reaches the phones, and costs no vote", WEEKLY, () =>
  browser.visit({ viewport: { width: 1280, height: 720 } }, async (page) => {
    const lesson = new LessonPage(page);
    await page.goto("/room");
    await page.getByRole("button", { name: "Create a room" }).click();
    await page.getByRole("button", { name: /The paused holder/ }).click();
    await lesson.ready();
    await lesson.runTo(STALE_WRITE);
    await page.keyboard.press("p");
    await page.locator("[data-presents]").waitFor();
    await browser.visit(PHONE, async (attendee) => {
      await attendee.goto(page.url());
      await attendee.getByRole("radio").first().check();
      await page.getByText("1 of 1 have voted").waitFor();
      await button(page, "Inject faults").click();
      await entries(page, "Crash the ledger").click();
      await offScript(attendee).getByText("The presenter is off the script").waitFor();
      await lesson.next.click();
      await offScript(attendee).waitFor({ state: "detached" });
      await lesson.ready();
      await page.getByText("1 of 1 have voted").waitFor();
      await button(page, "Close voting").click();
      await button(page, "Show the answer").click();
      await attendee.locator(".option[data-state=right]").waitFor();
    });
  }),
);
