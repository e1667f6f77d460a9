// Three lessons about the fence from start to end, the way a person takes them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { openAllControls } from "./faults.mjs";
import { LessonPage, browserForTests, openTab } from "./pages.mjs";
import { FENCEPOST, RETRIED_WRITE, HOLDER, LEASE, LOST_DEPOSIT, publishedLesson } from "./published.mjs";

const browser = browserForTests();

test("the paused holder overwrites what it has not seen, then a fence stops it", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /LIVE/);
    await lesson.badge.press("Enter");
    const hosting = page.getByText("This site's Durable Objects are local.");
    await hosting.waitFor();
    await page.keyboard.press("Escape");
    await hosting.waitFor({ state: "hidden" });
    assert.equal(await lesson.heading(), HOLDER.first.title);

    // The decisive step waits for the learner.
    await lesson.goOn();
    assert.match(await lesson.tables(), /balance\s+(changed:\s+)?100/);
    await lesson.showMe();
    await lesson.goal.getByText("What happened").waitFor();
    assert.match(await lesson.tables(), /balance\s+(changed:\s+)?95/);
    // Bringing the verdict into sight has moved its own column and nothing else.
    assert.equal(await page.evaluate(() => document.querySelector(".lesson-page").scrollTop), 0);
    assert.match(await lesson.broken.innerText(), /✕ lost update/);
    const invariants = await lesson.invariants();
    assert.match(invariants, /✕ lost update\n/);
    assert.doesNotMatch(invariants, /stale write|token/);

    // The same script, one rule changed, from where it matters.
    await lesson.startPartTwo();
    await lesson.runTo(RETRIED_WRITE);
    await lesson.diagram.getByText("rejected: token 2 < 3").first().waitFor();
    assert.equal(await lesson.broken.count(), 0);
    assert.match(await lesson.tables(), /balance\s+(changed:\s+)?115/);
    await lesson.runToEnd();
  }));

test("a predicted rejection rests on screen, in the transcript and in the source", WEEKLY, () =>
  browser.visit({}, async (page) => {
    await page.clock.install();
    const lesson = new LessonPage(page);
    const rejected = FENCEPOST.step("second");
    await lesson.openLiveAt(FENCEPOST.first);
    assert.match(await lesson.tables(), /token\s+1/);
    await lesson.runTo(rejected);
    assert.equal(await lesson.diagram.getByRole("button", { name: /^Ledger to A: rejected/ }).count(), 0, "the step waits for a prediction");
    await lesson.answer(rejected.question.wrong);
    assert.equal(await page.evaluate(() => document.activeElement.id), "question");
    assert.match(await lesson.prediction.innerText(), /^Not quite/i);
    assert.match(await lesson.prediction.innerText(), /The fence can't see the lease/);
    assert.equal(await page.evaluate(() => document.querySelector(".lesson-page").scrollTop), 0);
    assert.match(await lesson.rejection(), /Fenced by the ledger/);
    // The picture rests on the refusal, not on the bookkeeping after it.
    const caption = page.locator(".stage-caption");
    await caption.getByText(/rejects its second write/).waitFor();
    await lesson.settled();
    await page.clock.runFor(3_500);
    assert.match(await caption.innerText(), /rejects its second write/);
    assert.match(await lesson.badge.innerText(), /LIVE/);
    // The transcript has opened at the cursor.
    await lesson.transcript();
    const here = page.locator("#panel-transcript [aria-current=step]");
    await here.waitFor();
    assert.match(await here.innerText(), /rejected/);
    const [row, pane] = [await here.boundingBox(), await page.locator("#panel-transcript").boundingBox()];
    assert.ok(row.y >= pane.y && row.y + row.height <= pane.y + pane.height, "in sight");
    // So has the source, with the line that decided in its middle.
    await openTab(page, "Source");
    await page.waitForFunction(() => {
      const place = (selector) => document.querySelector(selector)?.getBoundingClientRect();
      const [line, pane] = [place("#panel-source .lit"), place("#panel-source")];
      return line && Math.abs(line.top - pane.top - pane.height / 2) <= line.height;
    });
  }));

test("the token survives a crash", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const [lesson, fence] = [new LessonPage(page), await publishedLesson("the-fence")];
    await lesson.openAt(fence.last);
    await lesson.runToEnd();
    await page.getByRole("button", { name: fence.json.variants.find(({ id }) => id === "crashing").title }).click();
    await page.getByText("so B never learns its token").waitFor();
    await lesson.run();
    assert.match(await lesson.tables(), /token\s+2/);
    assert.ok((await lesson.transcript()).some((line) => /crash/i.test(line)));
  }));

test("the takeaways lead to an optional ending", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const gap = await publishedLesson("before-the-first-write");
    await lesson.openAt(gap.last);
    await lesson.runToEnd();
    assert.ok(await lesson.debrief.isVisible());
    assert.equal(await page.locator("[data-testid=trouble]").count(), 0);
    await page.getByRole("button", { name: "A claim with an old read" }).click();
    await lesson.ready();
    await lesson.diagram.getByText("the compare-and-swap is rejected").first().waitFor();
    assert.match(await lesson.tables(), /balance\s+200/);
  }));

test("back shows the recording, and says so; end returns to the lab", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const step = LEASE.step("next-number");
    await lesson.openLiveAt(step);
    const sent = async () => (await lesson.transcript()).filter((line) => / sends a request to /.test(line));
    const sentOnce = await sent();
    assert.ok(sentOnce.length > 0);
    await lesson.back.click();
    assert.equal(await lesson.step(), step.previous.number);
    assert.match(await lesson.badge.innerText(), /RECORDED/);
    assert.ok(!(await lesson.isNewest()));
    await lesson.run();
    assert.equal(await lesson.step(), step.number);
    assert.match(await lesson.badge.innerText(), /LIVE/);
    assert.ok(await lesson.isNewest());
    // It was shown again, not run again. (A lease may have expired meanwhile: that is no request.)
    assert.deepEqual(await sent(), sentOnce);
  }));

test("a fault by hand reaches the real object", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(HOLDER.step("works"));
    await openAllControls(page, "Client A");
    const tray = page.getByTestId("tray");
    await lesson.diagram.getByRole("button", { name: "Pause A", exact: true }).click();
    await lesson.diagram.getByRole("button", { name: "Resume A", exact: true }).waitFor();
    await lesson.diagram.getByRole("button", { name: "Crash the lock service" }).click();
    await page.keyboard.press("Escape");
    await tray.waitFor({ state: "detached" });
    await lesson.diagram.getByLabel("Lock service: down").waitFor();
    const lines = await lesson.transcript();
    assert.ok(lines.some((line) => /A .*(pause|stop)/i.test(line)), lines.join("\n"));
    assert.ok(lines.some((line) => /lease job-lock.*crash/i.test(line)), lines.join("\n"));
  }));

test("compare runs the other setting in a lab of its own", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(LOST_DEPOSIT);
    await lesson.showMe();
    await lesson.more("Compare variants");
    const dialog = page.getByRole("dialog", { name: "Compare" });
    await dialog.getByText(/Differences are highlighted/).waitFor();
    for (const side of ["No fence", "With a fence"]) await dialog.getByRole("region", { name: side }).waitFor();
    const marked = await dialog.locator(".compare-steps ul li:not([data-same])").allInnerTexts();
    assert.equal(marked.length, 2, marked.join("\n"));
    assert.match(marked[0], /Client A gets a response from the ledger: applied/);
    assert.match(marked[1], /Client A gets a response from the ledger: fenced/);
    await page.keyboard.press("Escape");
    await dialog.waitFor({ state: "hidden" });
  }));

test("Part 2 follows Part 1 directly and leads to the takeaways, and only then is the lesson done", () =>
  browser.visit({}, async (page, context) => {
    const lesson = new LessonPage(page);
    const labs = [];
    page.on("request", (request) => request.url().endsWith("/api/labs") && labs.push(request));
    const assertFinished = async (n) => {
      const other = await context.newPage();
      await other.goto("/progress");
      await other.getByText(`1 opened, ${n} finished`).waitFor();
      await other.close();
    };
    await lesson.openLiveAt(HOLDER.steps().at(-1));
    await lesson.startPartTwo();
    await page.getByRole("region", { name: "Lesson" }).getByText(/^The ledger's half of the fix/).waitFor();
    await assertFinished(0);

    await lesson.back.click();
    await lesson.shows(HOLDER.steps().at(-1));
    await lesson.runToEnd();
    await assertFinished(1);
    assert.equal(await lesson.stop(), "debrief");
    assert.equal(labs.length, 2, "going back reuses each part's lab");
  }));

test("before a room, two keys lead through a whole lesson, its questions and its cure", WEEKLY, () =>
  browser.visit({ viewport: { width: 1280, height: 720 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await page.keyboard.press("p");
    const stage = page.getByRole("region", { name: "Diagram" });
    let least = Infinity;
    for (let presses = 0; presses < 60 && !(await lesson.debrief.isVisible()); presses += 1) {
      await page.keyboard.press("PageDown");
      await lesson.settled();
      if (await stage.isVisible()) least = Math.min(least, (await stage.locator(".stage-room").boundingBox()).height);
    }
    assert.ok(await lesson.debrief.isVisible());
    assert.ok(least > 300, `the picture is ${least} px high`);
    await page.keyboard.press("Escape");
    for (const step of [RETRIED_WRITE, HOLDER.step("repair")]) {
      await page.keyboard.press("PageUp");
      await lesson.shows(step);
    }
    await lesson.repairHolds.waitFor();
  }));

test("a run that was left for a new one can be taken up again", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open(LEASE.slug);
    await lesson.run();
    const latestLab = async () => {
      const request = page.waitForRequest((request) => request.headers()["fencepost-trace"]);
      await lesson.run();
      if (await lesson.isAsked()) await lesson.answer(/./);
      return new URL((await request).url()).pathname.split("/")[3];
    };
    const before = await latestLab();
    await lesson.more("Start over");
    await page.getByRole("button", { name: "Cancel" }).click();
    assert.equal(await lesson.step(), 2);
    await lesson.startOver();
    await lesson.ready();
    assert.equal(await lesson.stop(), "introduction");
    await lesson.more("Back to previous run");
    await page.getByText(/Step 2 of /).waitFor();
    await lesson.ready();
    assert.equal(await latestLab(), before);
    assert.equal(await lesson.step(), 3);
  }));
