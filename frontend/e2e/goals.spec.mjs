// What a learner plays: goals, wrong repairs and Alice's guess.
// Native tests play every goal, in many orders of moves (frontend/core/src/engine/goal/tests.rs).

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { GOALS, play, playLesson } from "./goals.mjs";
import { LessonPage, assertAccessible, browserForTests, rowsIn } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { LOST_DEPOSIT, publishedLesson } from "./published.mjs";
import { isUncovered } from "./rows.mjs";

const browser = browserForTests();
const SLUGS = [
  // One lesson for each place of a control: a card and a message, a gap in the code, a map, and the goal's own card.
  "two-accounts-one-decision",
  "the-coordinator-dies",
  "the-bootstrap-cycle",
  "one-hot-key",
  // Its clients run a job.
  "charge-a-card-once",
  // These puzzles read a log that a real crash, a real database or an earlier move has written.
  "what-is-a-durable-object",
  "one-name-one-writer",
  "the-fence",
  "the-decision-you-make-twice",
  "somebody-elses-store",
];

const button = (page, name) => page.getByRole("button", { name });

async function waitForFocus(locator) {
  await locator.and(locator.page().locator(":focus")).waitFor();
}

async function waitUntilReadable(locator) {
  await inView(locator);
  await locator.page().waitForFunction(isUncovered, await locator.elementHandle());
}

for (const slug of sweep(SLUGS)) {
  test(`${slug} stays on its script after each goal is missed and won`, () =>
    browser.visit({}, async (page) => {
      const { goals } = (await publishedLesson(slug)).json;
      assert.deepEqual(new Set(await playLesson(new LessonPage(page), slug)), new Set(goals.map((goal) => goal.id)));
    }));
}

test("Undo and a reload keep a goal's other moves, Back restarts it, and the focus survives a miss and a win", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const { miss, win } = GOALS[LOST_DEPOSIT.id];

    await lesson.openAt(LOST_DEPOSIT);
    const opening = await rowsIn(lesson.diagram);
    await play(lesson, ["Step A: acquire", "Step A: read"]);
    const afterRead = await rowsIn(lesson.diagram);
    await play(lesson, ["Step A: write"]);
    for (const interrupt of [() => button(page, "Undo").click(), () => page.reload()]) {
      await interrupt();
      await button(page, "Step A: write").waitFor();
      await lesson.ready();
      assert.deepEqual(await rowsIn(lesson.diagram), afterRead);
    }
    await play(lesson, ["Pause A"]);
    assert.match(await lesson.badge.innerText(), /LIVE/);
    await lesson.diagram.getByLabel(/paused, remembers \$100/).waitFor();
    await button(page, "Resume A: write").waitFor();
    await lesson.back.click();
    await lesson.shows(LOST_DEPOSIT.previous);
    await lesson.goOn();
    assert.deepEqual(await rowsIn(lesson.diagram), opening);

    await play(lesson, miss);
    await waitForFocus(button(page, "Try again"));
    await lesson.goal.getByText("Hint: A has to read before B writes.").waitFor();
    await play(lesson, ["Try again"]);
    await waitForFocus(button(page, "Step A"));
    await assertAccessible(page, "a goal");
    await play(lesson, win);
    await waitForFocus(lesson.next);

    await page.reload();
    await lesson.shows(LOST_DEPOSIT);
    await lesson.diagram.locator(".stage-caption").getByText(LOST_DEPOSIT.caption).waitFor();
    await lesson.ask();
    assert.equal(await page.getByTestId(/^(trouble|off-script)$/).count(), 0);
  }));

test("the object's code is in view while the first lesson's pause fails against it", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    const lesson = new LessonPage(page);
    const step = (await publishedLesson("lost-replies")).step("delete", "repaired");
    await lesson.openAt(step);
    await lesson.choose(step.question.right);
    await waitUntilReadable(page.getByRole("region", { name: "Code" }).getByText("kv.put"));
    await page
      .getByRole("region", { name: "Simulated run of the fix" })
      .getByLabel(/^Account: .*115/)
      .waitFor();
    await lesson.goOn();
    await lesson.goOn();
    await lesson.diagram.getByLabel(/^Account: .*120/).waitFor();
  }));

test("one screen shows what a shared coordinator freezes, and what one per transfer does", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    await new LessonPage(page).openAt((await publishedLesson("the-coordinator-dies")).step("unrelated"));
    await button(page, "Crash Alice's coordinator").click();
    const design = (name) => page.getByRole("figure", { name }).getByRole("status");
    await design("One shared coordinator").getByText("$90 frozen").waitFor();
    await design("A coordinator per transfer").getByText("$30 frozen").waitFor();
    await assertAccessible(page, "the two designs");
  }));

test("on a laptop, an open goal's own buttons are in view below a long text", () =>
  browser.visit({ viewport: { width: 1366, height: 600 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("overdraft-by-two-honest-votes")).step("overdraw"));
    await waitUntilReadable(lesson.goal.getByRole("button", { name: /^Prepare.*Carol/ }));
  }));

test("each of Alice's guesses breaks a different one of the two runs", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const results = page.getByRole("region", { name: "Two simulated runs" }).getByRole("status");
    await lesson.openAt((await publishedLesson("the-coordinator-dies")).step("guess"));
    await button(page, "Alice aborts").click();
    await results.filter({ hasText: /Total \$230.*Total \$200/ }).waitFor();
    await button(page, "Alice commits").click();
    await results.filter({ hasText: /Total \$200.*Total \$170.*wait/ }).waitFor();
    await assertAccessible(page, "the two runs");
  }));

test("on a phone, a step opens at its title, and a tap leaves the balances and the caption in view", () =>
  browser.visit({ viewport: { width: 390, height: 664 }, hasTouch: true }, async (page) => {
    const lesson = new LessonPage(page);
    const step = (await publishedLesson("two-accounts-one-decision")).step("phase-one");
    await lesson.openAt(step.previous);
    await lesson.answer(step.previous.question.right);
    await page.getByRole("main").evaluate((main) => main.scrollTo(0, main.scrollHeight));
    await lesson.goOn();
    await waitUntilReadable(page.getByRole("heading", { level: 1, name: step.title }));

    const caption = lesson.diagram.locator(".stage-caption");
    for (const move of GOALS[step.id].win) {
      const [control, before] = [button(page, new RegExp(`^${move}`)), await caption.innerText()];
      await waitUntilReadable(control);
      const { width, height } = await control.boundingBox();
      assert.ok(width >= 44 && height >= 44, `${move} is ${width} × ${height} px`);
      await control.tap();
      await lesson.settled();
      await waitUntilReadable(caption.filter({ hasNotText: before }));
      for (const name of [/^Alice: balance/, /^Bob: balance/]) await waitUntilReadable(lesson.diagram.getByLabel(name));
    }
    await waitUntilReadable(lesson.goal.getByText("You did it"));
  }));

test("on a phone, Try again brings the gaps in the code back into view", () =>
  browser.visit({ viewport: { width: 390, height: 664 }, hasTouch: true }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("half-a-step")).step("pass-fence"));
    for (const move of [/^Stall.*before the check/, "Try again"]) {
      await button(page, move).tap();
      await lesson.settled();
    }
    for (const gap of ["before the check", "in the audit call", "after it returns"])
      await waitUntilReadable(button(page, new RegExp(`^Stall.*${gap}`)));
  }));

test("a hint stays with its goal, and a win outlasts a reload", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const published = await publishedLesson("one-name-one-writer");
    await lesson.openAt(published.step("split-wallet"));
    await play(lesson, ["Deposit .* through A", "Deposit .* through B", "Try again"]);
    await lesson.goal.getByText("Hint: A deploy").waitFor();
    await play(lesson, GOALS["split-wallet"].win);
    await lesson.goal.getByText("You did it").waitFor();
    await page.reload();
    await lesson.goal.getByText("You did it").waitFor();

    await play(lesson, ["Play again", "Deposit .* through A", "Deposit .* through B"]);
    await lesson.showMe();
    await lesson.goal.getByText("What happened").waitFor();
    while ((await lesson.heading()) !== "Move the wallet yourself")
      await ((await lesson.isAsked()) ? lesson.advance() : lesson.goOn());
    await lesson.goal.getByText("Your goal").waitFor();
    assert.doesNotMatch(await lesson.goal.innerText(), /Hint/);
  }));

test("an open goal offers no other fault, and a fault after it keeps the map", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const inject = page.getByRole("button", { name: "Inject faults" });
    await lesson.open("blast-radius");
    await lesson.run();
    await inject.waitFor();
    await lesson.goOn();
    await lesson.goal.getByText("Your goal").waitFor();
    await page.keyboard.press("i");
    await play(lesson, GOALS["freeze-all"].miss);
    assert.deepEqual([await inject.count(), await page.getByTestId("tray").count()], [0, 0]);
    await play(lesson, ["Try again", ...GOALS["freeze-all"].win]);
    await inject.click();
    await page.getByRole("button", { name: /^Restart coordinator 2/ }).click();
    await lesson.diagram.getByText("3 of 3 transfers done").first().waitFor();
  }));
