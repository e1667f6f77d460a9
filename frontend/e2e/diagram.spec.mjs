// The sequence diagram in a browser: its rows, their controls, and what stays still under the reader.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { openAllControls } from "./faults.mjs";
import { LessonPage, assertAccessible, assertAccessibleInBothThemes, browserForTests, rowsIn } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { LOST_DEPOSIT, PREDICTED_WRITE, publishedLesson } from "./published.mjs";
import { isUncovered, visibleRows } from "./rows.mjs";

const browser = browserForTests();
const LAPTOP = { viewport: { width: 1366, height: 680 } };

/** Plays the script in which A's stale write overwrites B's deposit. */
async function afterStaleWrite(page) {
  const lesson = new LessonPage(page);
  await lesson.openAt(LOST_DEPOSIT);
  await lesson.showMe();
  return lesson;
}

test("a double payment is drawn on the payee, and the other invariants are one click away", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("a-transfer-under-a-lease?rules=bare&step=wakes");
    await lesson.diagram.getByLabel(/^Anna: balance.*paid twice/).waitFor();
    await lesson.diagram.getByRole("img", { name: "Anna: paid twice" }).waitFor();
    // The total is unchanged, and would seem to deny the damage.
    assert.equal(await lesson.stake.count(), 0);
    await assertAccessible(page, "damage");
    await lesson.open("the-fence?rules=per-key&step=repair");
    assert.equal(await lesson.stake.innerText(), "✕ stale write");
    const invariants = (await lesson.invariants()).split("\n");
    assert.deepEqual([invariants[0], invariants.length], ["✕ stale write", 5]);
    await lesson.why(() => assertAccessible(page, "Why?"));
  }));

test("on a laptop, the whole story of a lost update is on screen, and the answer needs no scrolling", () =>
  browser.visit(LAPTOP, async (page) => {
    const lesson = await afterStaleWrite(page);
    const rows = (await visibleRows(lesson.diagram)).map((row) => row.replace(/ after .*/, ""));
    assert.deepEqual(rows.slice(-11), [
      "A to Lock service: acquire",
      "A to Ledger: read: $100",
      "A: pauses",
      "Lock service: 40 s skipped · A's lease expires",
      "B to Lock service: acquire",
      "B to Ledger: read: $100",
      "B to Ledger: write $120",
      "B to Lock service: release",
      "A: resumes",
      "A to Ledger: write $95",
      "Ledger: B's $20 is lost",
    ]);
    const text = page.getByRole("region", { name: "Lesson" });
    await inView(lesson.goal);

    await lesson.openAt(PREDICTED_WRITE);
    await lesson.answer(PREDICTED_WRITE.question.wrong);
    await inView(lesson.prediction);
    assert.equal(await lesson.prediction.getByRole("radio").count(), 0);
    await lesson.prediction.getByRole("button", { name: "All answers" }).click();
    assert.equal(await lesson.prediction.getByRole("radio").count(), PREDICTED_WRITE.question.answers.length);
    await text.evaluate((column) => column.scrollTo(0, column.scrollHeight));
    const isOnTop = (heading) => {
      const { left, top, height } = heading.getBoundingClientRect();
      return document.elementFromPoint(left + 4, top + height / 2) === heading;
    };
    assert.ok(await page.getByRole("heading", { level: 1 }).evaluate(isOnTop), "the heading is in view");
  }));

test("the arrow keys reach a row, Enter opens its request, and the row and the cards stay in view", () =>
  browser.visit(LAPTOP, async (page) => {
    const lesson = await afterStaleWrite(page);
    const drawing = lesson.diagram.locator(".stage-room");
    const row = lesson.diagram.getByRole("button", { name: /^B to Lock service: release/ }).last();
    assert.ok((await drawing.boundingBox()).height >= 0.75 * LAPTOP.viewport.height);

    await lesson.diagram.getByRole("button", { name: /^A to Ledger: write \$95/ }).press("ArrowUp");
    assert.ok(await row.evaluate((button) => button === document.activeElement));
    await page.keyboard.press("Enter");
    const requests = page.getByRole("tabpanel", { name: "Requests" });
    await requests.getByText(/"token": 3/).waitFor();
    for (const shown of [row, lesson.diagram.getByLabel(/^Ledger: balance/), lesson.stake])
      await page.waitForFunction(isUncovered, await shown.elementHandle());
    await assertAccessible(page, "an open row");
  }));

test("the verdict appears only after the write has been drawn", () =>
  browser.visit({ reducedMotion: "no-preference" }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(PREDICTED_WRITE);
    await lesson.prediction.getByRole("radio", { name: PREDICTED_WRITE.question.right }).check();
    await lesson.prediction.getByTestId("predict").click();
    const drawnAtVerdict = await page.waitForFunction(
      () =>
        document.querySelector("[data-testid=prediction] [data-verdict]") &&
        document.querySelector("#stage .stage-drawing").textContent,
    );
    assert.match(await drawnAtVerdict.jsonValue(), /write \$105/);
  }));

test("a paused holder keeps its lease while the learner reads, and loses it in a skip", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await page.clock.install();
    const pause = (await publishedLesson("the-fence")).step("pause", "per-lease");
    await lesson.openAt(pause);
    const stage = page.getByRole("region", { name: "Diagram" });
    const caption = stage.getByText(pause.caption);
    await caption.waitFor();
    await page.clock.fastForward("01:00");
    await stage.locator(".state-card").getByText("30 s left").waitFor();
    await lesson.settled();
    assert.ok(await caption.isVisible());
    assert.equal(await stage.getByLabel(/^client A, holds job-lock with token 1, paused/).count(), 1);

    await openAllControls(page, "Lock service");
    await page.getByTestId("tray").getByRole("button", { name: "Skip 1 min" }).click();
    await stage.getByLabel(/^client A, has lost/).waitFor();
    await caption.waitFor({ state: "detached" });
  }));

test("Compare shows the damage of Part 1, and reuses each part's lab", () =>
  browser.visit({}, async (page) => {
    const [lesson, labs] = [new LessonPage(page), []];
    page.on("request", (request) => request.url().endsWith("/api/labs") && labs.push(request));
    await lesson.open("two-leaders");
    await lesson.compareParts();
    const [partOne, partTwo] = [0, 1].map((side) => page.locator(".compare-side").nth(side));
    await partOne.getByText("Recorded").waitFor();
    await partOne.getByRole("img", { name: /^A to Ledger: write \$95/ }).waitFor();
    await partTwo
      .getByText(/^rejected: /)
      .first()
      .waitFor();
    assert.equal(labs.length, 2);
    await assertAccessibleInBothThemes(page, "compare");
  }));

test("Compare says what Part 2 has changed if both parts end in damage", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("a-transfer-under-a-lease")).steps().at(-1));
    await lesson.compareParts();
    await lesson.compare.getByText(/^Part 1 gives every attempt its own ID/).waitFor();
    for (const [name, label] of [
      ["Random IDs", "paid twice"],
      ["IDs from the payment", "a day's pay is missing"],
    ])
      await page.getByRole("region", { name }).locator(".event[data-tone=harm]").getByText(label).waitFor();
  }),
);

test("a code review shows nothing of the one before it, and a Redis lock has no token", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("do-you-need-a-lock?rules=locks&step=redis");
    await lesson.prediction.waitFor();
    const stage = page.getByRole("region", { name: "Diagram" });
    assert.ok(await stage.isHidden());
    assert.match(await page.getByRole("group", { name: "Pull request" }).innerText(), /redis/i);
    await lesson.answer(/./);
    assert.match((await rowsIn(stage)).join("\n"), /^A: pauses$/m);
    assert.doesNotMatch(await stage.innerText(), /token|mailer|twice|balance/);
  }));
