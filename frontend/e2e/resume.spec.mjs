// A learner's record in a real browser: storage, reloads and tabs.
// The state machine's own tests cover the ways through a lesson (frontend/src/session/machine).

import assert from "node:assert/strict";
import { test } from "node:test";

import { GONE } from "./errors.mjs";
import { watchLabs } from "./faults.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";
import { FENCEPOST, FENCING_FIX, RETRIED_WRITE, HOLDER, LOST_DEPOSIT, PREDICTED_WRITE } from "./published.mjs";

const browser = browserForTests();

const REPAIR = HOLDER.step("repair");

const openStep = (page, step) => page.getByRole("button", { name: new RegExp(`^Step ${step.number}:`) }).click();

function watchApi(page) {
  const urls = [];
  page.on("request", (request) => request.url().includes("/api/") && urls.push(request.url()));
  return urls;
}

async function assertAnswered(lesson, step, badge) {
  await lesson.shows(step);
  const verdict = step === REPAIR ? lesson.repairHolds : lesson.prediction.getByText("Correct", { exact: true });
  await (step.question ? verdict : lesson.diagram.getByText(step.caption)).waitFor();
  assert.match(await lesson.badge.innerText(), badge);
}

test("both parts' steps and answers outlive a reload and their labs, and looking at them sends no request", () =>
  browser.visit({ networkErrors: GONE }, async (page) => {
    const [lesson, labs, requests] = [new LessonPage(page), watchLabs(page), watchApi(page)];
    await lesson.open(HOLDER.slug);
    assert.match(await lesson.badge.innerText(), /READY/);
    await lesson.openAt(REPAIR);
    assert.deepEqual(requests, []);
    await lesson.suggest(FENCING_FIX);
    await lesson.runTo(RETRIED_WRITE);

    requests.length = 0;
    await openStep(page, REPAIR);
    await assertAnswered(lesson, REPAIR, /SIMULATED/);
    await openStep(page, LOST_DEPOSIT);
    await assertAnswered(lesson, LOST_DEPOSIT, /RECORDED/);
    await openStep(page, RETRIED_WRITE);
    await assertAnswered(lesson, RETRIED_WRITE, /RECORDED/);
    assert.deepEqual(requests, []);

    await page.reload();
    await assertAnswered(lesson, RETRIED_WRITE, /LIVE/);
    await page.request.delete(labs.at(-1));
    await page.reload();
    await assertAnswered(lesson, RETRIED_WRITE, /SIMULATED/);
    await openStep(page, REPAIR);
    await assertAnswered(lesson, REPAIR, /SIMULATED/);
    assert.equal(labs.length, 2);
    assert.equal(await page.getByTestId("trouble").count(), 0);
  }));

test("progress that an earlier release saved under the lesson's former slug opens", () =>
  browser.visit({}, async (page) => {
    await page.goto("/");
    const { variant, question } = PREDICTED_WRITE;
    // That release had five steps before this one.
    const position = 6;
    const answers = { [question.id]: question.answers.indexOf(question.right) };
    await page.evaluate(
      (place) => {
        localStorage["fencepost.place.05-the-fencepost"] = JSON.stringify(place);
        localStorage["fencepost.progress"] = JSON.stringify({ "05-the-fencepost": { step: 6, of: 6 } });
      },
      { lab: "an-old-lab", variant, step: position, answers, running: false },
    );
    const lesson = new LessonPage(page);
    await lesson.open(FENCEPOST.slug);
    await assertAnswered(lesson, PREDICTED_WRITE, /SIMULATED/);
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /LIVE/);
    await page.goto("/progress");
    await page
      .getByRole("listitem")
      .filter({ hasText: FENCEPOST.json.title })
      .getByText("done")
      .first()
      .waitFor({ state: "attached" });
  }));

test("a press on Start before the wasm has loaded shows progress, and runs the first step", () =>
  browser.visit({}, async (page) => {
    const { promise: released, resolve: release } = Promise.withResolvers();
    await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
    await page.goto(`/lessons/${HOLDER.slug}`, { waitUntil: "commit" });
    await page.getByRole("button", { name: "Start", exact: true }).click();
    await page.getByRole("button", { name: "Starting…" }).waitFor();
    release();
    const lesson = new LessonPage(page);
    await lesson.shows(HOLDER.first);
    assert.match(await lesson.badge.innerText(), /LIVE/);
  }));

test("Start over frees the connection of a request that is still waiting for votes", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("two-accounts-one-decision");
    // A browser allows six connections to a server.
    for (let round = 0; round < 6; round += 1) {
      await lesson.run();
      await lesson.startOver();
    }
    await lesson.run();
    assert.equal(await lesson.step(), 1);
  }));

for (const [time, slug, nLabs] of [
  ["held", HOLDER.slug, 1],
  ["real", "what-is-a-durable-object", 2],
]) {
  test(`after an hour's break, a lesson on ${time} time continues in lab ${nLabs}`, () =>
    browser.visit({}, async (page) => {
      const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
      await page.clock.install();
      await lesson.open(slug);
      await lesson.run();
      await page.clock.fastForward("01:00:00");
      await lesson.run();
      assert.deepEqual([await lesson.step(), labs.length, await page.getByTestId("trouble").count()], [2, nLabs, 0]);
    }));
}

test("two tabs take turns in one lab", () =>
  browser.visit({}, async (page, context) => {
    const [first, second] = [new LessonPage(page), new LessonPage(await context.newPage())];
    const labs = [watchLabs(page), watchLabs(second.page)];
    await first.open(HOLDER.slug);
    await first.run();
    await second.open(HOLDER.slug);
    await second.run();
    await first.badge.getByText("SIMULATED").waitFor();
    assert.equal(await first.step(), 1);
    await page.reload();
    await first.ready();
    assert.equal(await first.step(), 1, "a reload keeps this tab's own step");
    await first.runTo(REPAIR);
    await first.suggest(FENCING_FIX);
    await openStep(second.page, REPAIR);
    await assertAnswered(second, REPAIR, /SIMULATED/);
    assert.equal(new Set(labs.flat()).size, 1);
  }));
