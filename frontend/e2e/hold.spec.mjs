// What one can take hold of in a picture, by pointer, finger and keyboard.

import assert from "node:assert/strict";
import { test } from "node:test";

import { play } from "./goals.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER, publishedLesson } from "./published.mjs";

const browser = browserForTests();

/** The control with this name in the picture. */
function inPicture(page, name) {
  return page.getByRole("region", { name: "Diagram" }).getByRole("button", { name });
}

/** This step starts with a held message. */
const CAROL_IS_TOLD = (await publishedLesson("overdraft-by-two-honest-votes")).step("ack", "unread");

/** Runs the step before `CAROL_IS_TOLD`. */
async function untilCarolIsTold(page) {
  const lesson = new LessonPage(page);
  await lesson.openAt(CAROL_IS_TOLD.previous);
  return lesson;
}

test("a letter is delivered in the picture with the keyboard, and the focus goes on to the next", () =>
  browser.visit({}, async (page) => {
    const lesson = await untilCarolIsTold(page);
    await lesson.goOn();
    assert.equal(await lesson.heading(), CAROL_IS_TOLD.title);
    assert.ok(await lesson.waitsForHand());

    const deliver = inPicture(page, "Deliver: COMMIT from Coordinator to Carol");
    const row = page.getByRole("listitem").filter({ has: page.getByRole("button", { name: "Drop: COMMIT from Coordinator to Carol" }) });
    assert.deepEqual(await row.locator(".held-controls").getByRole("button").allInnerTexts(), ["Deliver", "Drop", "…"]);
    await assertAccessible(page, "a held message");

    await deliver.press("Enter");
    await deliver.waitFor({ state: "detached" });
    await lesson.settled();
    await lesson.showsBalances({ carol: 50 });

    // That delivery ran the whole step, so the next press leaves it.
    await lesson.goOn();
    assert.equal(await page.getByTestId("trouble").count(), 0);

    // In a goal, other messages stay in flight.
    await lesson.openAt((await publishedLesson("two-accounts-one-decision")).step("phase-one"));
    await play(lesson, ["Step App", "Deliver: .*to Alice"]);
    await page.waitForFunction(() => document.activeElement.matches(".held-controls button"));
  }));

test("on a phone a step that waits for a hand shows its letter, and a tap delivers it", () =>
  browser.visit({ viewport: { width: 390, height: 844 }, hasTouch: true }, async (page) => {
    const lesson = await untilCarolIsTold(page);
    await lesson.goOn();
    const deliver = inPicture(page, "Deliver: COMMIT from Coordinator to Carol");
    await deliver.waitFor();
    await page.waitForFunction(() => {
      const { top, bottom } = document.querySelector(".held-controls button").getBoundingClientRect();
      return top >= 0 && bottom <= innerHeight;
    });
    await deliver.tap();
    await deliver.waitFor({ state: "detached" });
    await lesson.settled();
    await lesson.showsBalances({ carol: 50 });
  }));

test("on a phone, Deliver is a 44 px target, and More actions shows Duplicate without moving it", () =>
  browser.visit({ viewport: { width: 390, height: 664 }, hasTouch: true }, async (page) => {
    const lesson = await untilCarolIsTold(page);
    await lesson.goOn();
    const action = (name) => inPicture(page, `${name}: COMMIT from Coordinator to Carol`);
    const before = await action("Deliver").boundingBox();
    assert.ok(before.width >= 44 && before.height >= 44);
    assert.deepEqual([await action("Drop").count(), await action("Duplicate").count()], [1, 0]);
    await inPicture(page, "More actions: Coordinator to Carol").tap();
    await action("Duplicate").waitFor();
    assert.equal((await action("Deliver").boundingBox()).x, before.x);
    await assertAccessible(page, "all of a held message's buttons");
    // Duplicate has taken the place of More actions, so without a tap in between this could count as a double tap.
    await page.getByRole("heading", { name: CAROL_IS_TOLD.title }).tap();
    await action("Duplicate").tap();
    await action("Deliver").nth(1).waitFor();
  }));

test("a client is paused where it stands, and a picture that is only looked at has no control", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(HOLDER.step("works"));
    await inPicture(page, /^client A/).click();
    await inPicture(page, "Pause A").click();
    await inPicture(page, /^client A, paused/).waitFor();
    await page.keyboard.press("Escape");
    await page.getByTestId("menu").waitFor({ state: "detached" });

    await lesson.more("Compare variants");
    const dialog = page.getByRole("dialog", { name: "Compare" });
    await dialog.getByRole("img", { name: /^client A/ }).first().waitFor();
    assert.equal(await dialog.locator("button.stage-card").count(), 0);
  }));

test("Escape closes the list of keys, and the presentation goes on", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    await page.keyboard.press("p");
    // Without a question the picture says what the step is about.
    await page.getByRole("heading", { name: HOLDER.first.title }).waitFor();
    await page.keyboard.press("?");
    const keys = page.getByRole("dialog", { name: "Shortcuts" });
    await keys.waitFor();
    await page.keyboard.press("Escape");
    await keys.waitFor({ state: "hidden" });
    assert.equal(await page.locator("[data-presents]").count(), 1);
    await page.keyboard.press("Escape");
    assert.equal(await page.locator("[data-presents]").count(), 0);
  }));
