// The one-hour path: its start, Continue, and its results.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { play } from "./goals.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { seed } from "./progress.mjs";
import { HOLDER, LOST_DEPOSIT, STALE_WRITE, publishedLesson, textOf } from "./published.mjs";

const browser = browserForTests();

const EARLIER = [
  "the-paused-holder",
  "before-the-first-write",
  "lost-replies",
  "charge-a-card-once",
  "two-accounts-one-decision",
  "the-coordinator-dies",
];
const REVIEWS = "do-you-need-a-lock";

test("the course starts at the paused holder, and one click on Continue follows the path", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await page.goto("/glossary");
    await page.getByRole("link", { name: "Start the course" }).click();
    await page.waitForURL(`/lessons/${EARLIER[0]}`);
    await lesson.openAt(HOLDER.last);
    await lesson.runToEnd();
    await page.getByRole("link", { name: /Next on the one-hour path 2 of 7/i }).waitFor();
    assert.equal(await page.locator(".next-lesson a").count(), 1);
    await lesson.next.click();
    await page.waitForURL(`/lessons/${EARLIER[1]}`);

    // Looking at a track's lesson does not leave the path.
    await lesson.open("redlock");
    await page.goto("/glossary");
    assert.equal(await page.getByRole("link", { name: "Continue" }).getAttribute("href"), `/lessons/${EARLIER[1]}`);
  }));

test("the main button names each action, and the code marks where each client is", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    const lesson = new LessonPage(page);
    const code = page.getByRole("region", { name: "Code" });
    const press = async (name) => {
      await lesson.next.getByText(name, { exact: true }).click();
      await lesson.settled();
    };
    await lesson.openAt(LOST_DEPOSIT);
    await play(lesson, ["Step A", "Step A", "Pause A"]);
    assert.match(await code.locator("[aria-current]").innerText(), /ledger\.write\(ROW,\s*A$/);
    await press("Show me");
    await lesson.ask();
    assert.doesNotMatch(await page.getByRole("main").innerText(), /token|fence/i, "nothing gives the fix away");
    await press("Show me");
    await code.getByText("const token").waitFor();
    await lesson.repairHolds.waitFor();
    await assertAccessible(page, "the repaired code");
    await press("Back to the story");
  }));

test("Continue leads through a challenge, which can be skipped or solved", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson(EARLIER[1])).last);
    await lesson.runToEnd();
    const skip = page.getByRole("link", { name: /skip the challenge/i });
    assert.equal(await skip.getAttribute("href"), `/lessons/${EARLIER[2]}`);
    await lesson.next.click();
    await page.waitForURL("/challenges/renew-your-way-in");
    assert.equal(
      await page.getByRole("link", { name: "Skip", exact: true }).getAttribute("href"),
      `/lessons/${EARLIER[2]}`,
    );
    const [a, b] = [/(Step|Resume) A/, /Step B/];
    const diagram = page.getByRole("region", { name: "Diagram" });
    const move = async (names) => {
      for (const name of names) await diagram.getByRole("button", { name, disabled: false }).click();
    };
    await page.getByText("on renew: acquire").waitFor();
    // B still holds the lease, so A gives up. The page says so without a hint.
    await move([a, a, /Pause A/, b, b, b, a]);
    await page.getByText("Move 7 was a dead end").waitFor();
    await page.getByRole("button", { name: "Go back 1 move" }).click();
    await move([b, a, a]);
    await page.getByRole("button", { name: "2 Fix it", disabled: false }).click();
    await page.getByRole("button", { name: "Fix the lock service" }).click();
    await page.getByRole("link", { name: "Continue the one-hour path" }).click();
    await page.waitForURL(`/lessons/${EARLIER[2]}`);
  }));

test("the path ends with the score of both parts, and a revisited answer updates it", WEEKLY, () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    // Release 0.2 saved answers only in the position.
    const place = { lab: "gone", variant: "unguarded", step: 5, answers: { wakes: 0, "stale-write": 0 } };
    await seed(page, EARLIER, { [`place.${EARLIER[0]}`]: place });
    const lesson = new LessonPage(page);
    const code = page.getByRole("group", { name: "Pull request" });
    const mark = page.locator("[data-mark]").first();
    const sign = () => mark.evaluate((line) => getComputedStyle(line, "::before").content);
    const assertMarkedCodeInView = async () => {
      await inView(lesson.prediction.locator("[data-state=right]"));
      assert.match(await sign(), /[✓✗]/);
    };
    await lesson.open(REVIEWS);
    for (const answer of [/during a healthy run/, /claims as it reads/, /checks nothing/, /is plenty/]) {
      await lesson.ask();
      assert.ok(await page.getByRole("region", { name: "Diagram" }).isHidden(), "no diagram suggests an answer");
      assert.equal(await sign(), "none", "no mark suggests an answer");
      const { x, width, height } = await code.boundingBox();
      await lesson.answer(answer);
      await assertMarkedCodeInView();
      assert.partialDeepStrictEqual(await code.boundingBox(), { x, width, height }, "the code keeps its place");
    }
    await lesson.ask();
    await inView(page.getByText("has the primary key"));
    await inView(code);
    await page.setViewportSize({ width: 390, height: 664 });
    await lesson.answer(/commit together/);
    await assertMarkedCodeInView();
    await page.setViewportSize({ width: 1366, height: 680 });
    await lesson.goOn();
    for (const name of ["adjust.mjs", "adjust.test.mjs"]) {
      const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name }).click()]);
      assert.equal(file.suggestedFilename(), name);
    }
    for (const name of [/Track: Durable Objects/i, /Track: Outages/i]) await page.getByRole("link", { name }).waitFor();
    await page.getByRole("link", { name: /Your results/ }).click();

    const results = page.getByRole("region", { name: "Results" });
    await results.getByRole("heading", { name: "You finished the one-hour path" }).waitFor();
    await results.getByText("Code reviews: 4 of 5 correct").waitFor();
    await results.getByText(textOf(HOLDER.step("repair").question.html).trim()).waitFor();
    assert.equal(await results.getByRole("link", { name: STALE_WRITE.title }).count(), 0, "a goal replaced it");
    await inView(results.getByRole("group", { name: "After your fixes" }).getByText("ledger.claim"));
    await inView(results.getByRole("link", { name: "Start the next lesson" }));
    assert.equal(await page.getByText("not started").filter({ visible: true }).count(), 0);
    await assertAccessible(page, "the results");
    for (const link of await results.getByRole("link").all()) {
      assert.equal((await page.request.get(await link.getAttribute("href"))).status(), 200);
    }

    await results.getByRole("link", { name: /^Review 4/ }).click();
    await lesson.ready();
    await lesson.answer(/can still write its old sum/);
    await page.goBack();
    await results.getByText("Code reviews: 5 of 5 correct").waitFor();
    await page.getByRole("banner").getByRole("link", { name: "Your results" }).waitFor();

    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Export progress" }).click();
    const file = await (await download).path();
    await page.evaluate(() => localStorage.clear());
    await page.reload();
    await page.getByLabel("Import progress").setInputFiles(file);
    await results.getByText("Code reviews: 5 of 5 correct").waitFor();
  }),
);

test("results recover from a failed download, and lead back to a skipped lesson", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    await seed(page, [EARLIER[0], REVIEWS]);
    await page.route("**/lost-replies.json", (route) => route.abort());
    await page.goto("/progress");
    await page.getByText("Could not load your results").waitFor();
    await page.unrouteAll();
    await page.getByRole("button", { name: "Try again" }).click();
    await page.getByRole("heading", { name: "You finished the code reviews" }).waitFor();
    await page.getByText("no answers are saved").waitFor();
    const link = page.getByRole("link", { name: "Start the next lesson" });
    assert.equal(await link.getAttribute("href"), `/lessons/${EARLIER[1]}`);
  }));
