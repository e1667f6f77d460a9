// A diagram at rest shows what its step did, and the cause of any damage.

import assert from "node:assert/strict";
import { test } from "node:test";

import { openAllControls } from "./faults.mjs";
import { HomePage, LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER, STALE_WRITE, publishedLesson } from "./published.mjs";

const browser = browserForTests();

test("a double payment is drawn on the payee, and the other invariants are one click away", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("a-transfer-under-a-lease?rules=bare&step=wakes");
    await lesson.answer(/./);
    const stage = page.getByRole("region", { name: "Diagram" });
    await stage.getByLabel(/^participant anna: .*paid twice$/).waitFor();
    await stage.locator(".tag.harm").getByText("paid twice").waitFor();
    assert.equal(
      await stage
        .locator(".node.dim")
        .getByLabel(/^client B/)
        .count(),
      1,
    );
    assert.equal(await page.getByTestId("money").count(), 0);
    await assertAccessible(page, "faded nodes and damage");

    // No green chip stands beside the damage.
    const chips = stage.locator(".invariant");
    assert.equal(await chips.count(), 0);
    await stage.getByRole("button", { name: "1 invariant violated" }).click();
    await stage.getByRole("button", { name: "Show fewer" }).waitFor();
    assert.match(await chips.first().innerText(), /no stale writes: violated/);
    assert.equal(await chips.count(), 11);
  }));

const CAUSES = [
  "Earlier: A reads $100.",
  "A pauses, and its lease expires.",
  "B writes $120 with token 3.",
  "Now: A writes $95 with token 2.",
];

/** Waits for a list of causes, and returns its sentences. */
async function causesIn(region) {
  const list = region.getByRole("list", { name: "Cause" });
  await list.waitFor();
  return (await list.getByRole("listitem").allInnerTexts()).map((text) => text.replace(/^\d\s+/, ""));
}

test("selecting a cause moves the cursor to its event, offers its request, and can be undone", () =>
  browser.visit({ viewport: { width: 1280, height: 720 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(STALE_WRITE);
    await lesson.answer(STALE_WRITE.question.wrong);
    const stage = page.getByRole("region", { name: "Diagram" });
    assert.deepEqual(await causesIn(stage), CAUSES);
    assert.deepEqual((await stage.locator(".number").allTextContents()).toSorted(), ["1", "2", "3", "4"]);
    await stage.getByText("was $120, from B").waitFor();

    assert.equal(await lesson.prediction.getByRole("radio").count(), 2);
    await lesson.prediction.getByRole("button", { name: "Why the other answers are wrong" }).click();
    assert.equal(await lesson.prediction.getByRole("radio").count(), STALE_WRITE.question.answers.length);
    await page.getByRole("region", { name: "Lesson" }).evaluate((text) => text.scrollTo(0, text.scrollHeight));
    const isOnTop = (heading) => {
      const { left, top, height } = heading.getBoundingClientRect();
      return document.elementFromPoint(left + 4, top + height / 2) === heading;
    };
    assert.ok(await page.getByRole("heading", { level: 1 }).evaluate(isOnTop), "the heading is in view");

    const cause = stage.getByRole("button", { name: CAUSES[2] });
    await cause.focus();
    await page.keyboard.press("Enter");
    await stage.getByLabel(/^resource ledger: balance is 120/).waitFor();
    assert.equal(await lesson.heading(), HOLDER.step("others").title);
    assert.ok(await cause.evaluate((button) => button === document.activeElement), "the cause keeps the focus");
    await assertAccessible(page, "a selected cause");
    await stage.getByRole("button", { name: "Show request" }).click();
    await page
      .getByRole("tabpanel", { name: "Requests" })
      .getByText(/"value": 120/)
      .first()
      .waitFor();

    await cause.click();
    await stage.getByText(STALE_WRITE.caption).waitFor();
    assert.equal(await lesson.heading(), STALE_WRITE.title);
  }));

test("a step's picture stands still while its lease expires, until the learner acts", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.runTo(HOLDER.step("pause"));
    const stage = page.getByRole("region", { name: "Diagram" });
    const caption = stage.getByText(HOLDER.step("pause").caption);
    await caption.waitFor();
    await lesson.transcript();
    await page
      .getByRole("tabpanel", { name: "Transcript" })
      .getByText(/has expired/)
      .waitFor();
    await lesson.settled();
    assert.ok(await caption.isVisible());
    assert.equal(await stage.getByLabel(/^client A, holds job-lock with token 2, paused/).count(), 1);

    await openAllControls(page);
    await page.getByTestId("tray").getByTestId("pause-A").click();
    await stage.getByLabel(/^client A, wrongly believes/).waitFor();
    await caption.waitFor({ state: "detached" });
  }));

test("Compare shows the last damage of Part 1, with its cause", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("lost-replies")).steps().at(-1));
    while ((await lesson.stop()) !== "compare") await lesson.advance();
    const partOne = page.getByRole("region", { name: "IDs are not stored" });
    assert.match((await causesIn(partOne)).at(-1), /^A writes \$140 with idempotency key w2/);
    assert.equal(await partOne.locator(".invariant").count(), 0);
  }));

test("Compare says what Part 2 has changed if both parts end in damage", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("a-transfer-under-a-lease")).steps().at(-1));
    while ((await lesson.stop()) !== "compare") await lesson.advance();
    await lesson.compare.getByText(/^The fence stops the stale holder of Part 1/).waitFor();
    const partTwo = page.getByRole("region", { name: "A fence at every participant" });
    for (const label of ["paid twice", "charged twice"]) await partTwo.locator(".tag.harm").getByText(label).waitFor();
  }));

test("a code review shows nothing of the one before it, and a Redis lock has no token", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("do-you-need-a-lock?rules=locks&step=redis");
    await lesson.prediction.waitFor();
    const stage = page.getByRole("region", { name: "Diagram" });
    assert.ok(await stage.isHidden());
    await lesson.answer(/./);
    assert.equal((await causesIn(stage)).length, 4);
    assert.doesNotMatch(await stage.innerText(), /token|mailer|twice|balance/);
  }));

test("the home page's demo starts unfaded, and ends with its cause", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    await page.locator("#app .stage").waitFor();
    assert.equal(await page.locator(".node.dim").count(), 0);
    await home.play();
    const causes = await causesIn(page.getByTestId("opening-stage"));
    assert.deepEqual([causes.length, causes.at(-1)], [4, "Now: A writes $95 with token 1."]);
  }));
