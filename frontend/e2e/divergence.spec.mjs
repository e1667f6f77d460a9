// Runs that diverge from the lesson's script, and the ways back to it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { openAllControls, watchLabs } from "./faults.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { FENCEPOST, PREDICTED_WRITE, STALE_WRITE, publishedLesson } from "./published.mjs";

const browser = browserForTests();
const PHONE = { viewport: { width: 390, height: 844 } };
const TRANSFER = await publishedLesson("two-accounts-one-decision");
const LATE_PREPARE = TRANSFER.step("late", "no-tombstone");

const notice = (page) => page.getByTestId("trouble");
const rerunFrom = (page, step) => page.getByRole("button", { name: `Rerun from step ${step.number}` });
const grades = (page) => page.locator(".option:is([data-state=right], [data-state=wrong])");

/** Calls `act` with the "Inject faults" tray, which shows one node's controls. */
async function inject(page, node, act) {
  const tray = await openAllControls(page, node);
  await act(tray);
  await tray.getByRole("button", { name: "Close" }).click();
}

/** Returns a function that controls the page's lab as another program would, without telling the page. */
function outsider(page) {
  const labs = watchLabs(page);
  return async (path, data) => {
    const response = await page.request.post(`${labs.at(-1)}/objects/${path}`, { data });
    assert.ok(response.ok(), await response.text());
  };
}

const STAY_DOWN = { at: "now", stay_down: true };

/** Opens the question about the late PREPARE, in a live lab. */
async function openPartTwo(page) {
  const lesson = new LessonPage(page);
  await lesson.openLiveAt(LATE_PREPARE);
  return lesson;
}

async function assertUngraded(page) {
  await page.getByTestId("prediction").getByText("Not graded").waitFor();
  assert.equal(await grades(page).count(), 0);
}

async function assertNoticeCoversNothing(page) {
  await notice(page).evaluate((node) => Promise.all(node.getAnimations().map((one) => one.finished)));
  const main = await page.getByRole("main").boundingBox();
  const box = await notice(page).boundingBox();
  assert.ok(box.y >= main.y + main.height - 1, "the notice is below the lesson");
}

test("a diverged run is not graded, even after a reload, until it is rerun", () =>
  browser.visit(PHONE, async (page) => {
    const control = outsider(page);
    const lesson = await openPartTwo(page);
    await control("transaction/tx-3/crash", STAY_DOWN);
    await lesson.answer(LATE_PREPARE.question.right);
    await assertUngraded(page);
    const text = await notice(page).innerText();
    assert.match(text, /Transaction tx-3 at account alice should have been prepared, but there was no record of it/);
    assert.match(text, /the text may not match/);
    await assertNoticeCoversNothing(page);
    await assertAccessible(page, "a diverged run");

    await page.reload();
    await assertUngraded(page);
    assert.equal(await notice(page).innerText(), text);

    await rerunFrom(page, LATE_PREPARE).click();
    await lesson.prediction.getByText("Correct", { exact: true }).waitFor();
    assert.equal(await notice(page).count(), 0);
  }));

test("questions after a divergence are skipped, even after a reload", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const control = outsider(page);
    await lesson.openLiveAt(FENCEPOST.step("renew"));
    await control("resource/ledger/fault", { action: "unreachable", message: "read", times: 1 });
    await lesson.run();
    await notice(page).waitFor();
    await page.reload();
    await lesson.ready();
    await notice(page).getByRole("button", { name: "Dismiss" }).click();
    await lesson.run();
    assert.equal(await lesson.step(), PREDICTED_WRITE.number);
    assert.equal(await lesson.prediction.count(), 0);
    await notice(page).waitFor();
  }));

test("a question that opened during a fast-forward is withdrawn if an earlier step diverges", () =>
  browser.visit({}, async (page) => {
    await page.route("**/lessons/the-fencepost.json", async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace("granted token=1", "granted token=9") });
    });
    await page.goto(PREDICTED_WRITE.link);
    const lesson = new LessonPage(page);
    await rerunFrom(notice(page), FENCEPOST.first).waitFor();
    await lesson.ready();
    assert.equal(await lesson.prediction.count(), 0);
  }));

test("Compare states no conclusion about a run that diverged", () =>
  browser.visit({}, async (page) => {
    await page.route("**/lessons/the-fencepost.json", async (route) => {
      const json = await (await route.fetch()).json();
      assert.ok(json.comparison);
      await route.fulfill({ json: { ...json, script: json.script.replace("-> granted", "-> refused") } });
    });
    await page.goto("/lessons/the-fencepost?rules=at_least&step=second");
    await notice(page).waitFor();
    const lesson = new LessonPage(page);
    await lesson.ready();
    await lesson.goOn();
    await lesson.compareParts();
    assert.equal(await page.locator(".compare-lead").count(), 0);
  }));

test("a step that a fault stops is not graded", () =>
  browser.visit({}, async (page) => {
    const control = outsider(page);
    const lesson = await openPartTwo(page);
    await control("transaction/tx-3/outbox/1/drop");
    await lesson.answer(/./);
    await notice(page).getByText("The run stopped.").waitFor();
    await assertUngraded(page);
    await assertNoticeCoversNothing(page);
    await page.reload();
    await assertUngraded(page);
    await rerunFrom(page, LATE_PREPARE).waitFor();
  }));

test("a manual request after a step does not change its grade", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(PREDICTED_WRITE);
    await lesson.answer(/./);
    const right = page.locator(".option[data-state=right]");
    const before = await right.innerText();
    await inject(page, "Ledger", async (row) => {
      await row.getByRole("button", { name: "No check" }).click();
      await row.getByRole("button", { name: "No check", pressed: true }).waitFor();
    });
    await inject(page, "Client A", (row) => row.getByRole("button", { name: /^Write this/ }).click());
    await lesson.broken.waitFor();
    await lesson.settled();
    assert.equal(await right.innerText(), before);
  }));

test("attendees are told when the presenter's run diverges, and their votes are not graded", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const control = outsider(page);
    await page.goto("/room");
    await page.getByRole("button", { name: "Create a room" }).click();
    await page.getByRole("button", { name: /The paused holder/ }).click();
    await lesson.ready();
    await lesson.runTo(STALE_WRITE.previous);
    await control("resource/ledger/crash", STAY_DOWN);
    await lesson.ask();
    await browser.visit(PHONE, async (attendee) => {
      const voteAndRun = async () => {
        await attendee.locator("[data-testid=badge][data-state=live]").waitFor({ state: "attached" });
        await attendee.locator("[data-testid=prediction][data-state=open]").getByRole("radio").first().check();
        await page.getByText("1 of 1 have voted").waitFor();
        await page.getByRole("button", { name: "Close voting" }).click();
        await page.getByRole("button", { name: "Show the answer" }).click();
      };
      await attendee.goto(page.url());
      await voteAndRun();
      await assertUngraded(page);
      await assertUngraded(attendee);
      await attendee.reload();
      await assertUngraded(attendee);
      await notice(attendee).getByText("The presenter can rerun that step").waitFor();
      await assertNoticeCoversNothing(attendee);

      await rerunFrom(page, STALE_WRITE).click();
      await lesson.ready();
      await notice(attendee).waitFor({ state: "detached" });
      await voteAndRun();
      await grades(attendee).first().waitFor();
    });
  }),
);
