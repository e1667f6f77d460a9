// The longest questions fit on a phone and on a projector, with all of their answers and a legible diagram.
// A projector shows labels and code at 18 px or more, and answers at 22 px or more.

import assert from "node:assert/strict";
import { test } from "node:test";

import { cast, joinRoom, questionStop } from "../../worker/tests/room-client.mjs";
import { WEEKLY, sweep } from "../../xtask/test-support/sweep.mjs";
import { flaws, smallText, unreadableText } from "./geometry.mjs";
import { LessonPage, baseURL, browserForTests, chunksLoaded } from "./pages.mjs";
import { PROJECTOR, button, createRoom, followCues, inView, openRemote, present, sees } from "./presenting.mjs";
import { ROOM_HOLDER, roomLesson } from "./published.mjs";

const browser = browserForTests();
const N_LONGEST = 12;
/** Roughly how many characters fit on one line of a phone's ballot. */
const LINE_LENGTH = 36;
const json = async (path, options) => (await fetch(baseURL + path, options)).json();

/** Each of a lesson's questions, with a step that asks it. */
async function questionsOf(slug) {
  const { json: lesson, steps, asked } = await roomLesson(slug);
  const all = lesson.variants.flatMap((variant) => steps(variant.id));
  return asked.map(({ id, options, question_html: html }) => {
    const { variant, position } = all.findLast((step) => step.question?.id === id) ?? assert.fail(`no step asks ${id}`);
    const texts = [html, ...options.map((option) => option.text_html)].map((text) => text.replace(/<.*?>/g, ""));
    const nLines = texts.reduce((sum, text) => sum + Math.ceil(text.length / LINE_LENGTH), 0);
    return { slug, nLines, html, place: { variant, step: position, question: { id, n_answers: options.length } } };
  });
}

/** Waits for the ballot, and returns by how many pixels it overflows the visible area. */
async function overflow(page, expected) {
  const result = await page.waitForFunction(({ html, state }) => {
    const ballot = document.querySelector(`.ballot[data-state=${state}]`);
    const text = new DOMParser().parseFromString(html, "text/html").body.textContent;
    if (ballot?.querySelector(".question").textContent !== text || document.fonts.status !== "loaded") return null;
    const area = document.querySelector("main").getBoundingClientRect();
    const parts = [...ballot.querySelectorAll(".ballot-status, .question, .option, button")];
    return parts
      .map((part) => part.getBoundingClientRect())
      .flatMap((box) => [area.top - box.top, box.bottom - Math.min(area.bottom, innerHeight), box.right - innerWidth]);
  }, expected);
  return Math.max(...(await result.jsonValue()));
}

async function checkLongestQuestions(phone, projector) {
  const { code, key } = await json("/api/rooms", { method: "POST" });
  const { lab } = await json("/api/labs", { method: "POST" });
  const { view } = await json(`/api/labs/${lab}`);
  await Promise.all([phone, projector].map((page) => page.goto(`/room/${code}`)));
  await projector.getByRole("button", { name: "Present" }).click();
  const problems = [];
  const check = async (host, html) => {
    for (const state of ["open", "running"]) {
      const pixels = await Promise.all([phone, projector].map((page) => overflow(page, { html, state })));
      if (Math.max(...pixels) > 0) problems.push(`${state}, over by ${pixels.join(" and ")} px: ${html}`);
      await chunksLoaded(projector);
      problems.push(...(await projector.evaluate(unreadableText)).map((flaw) => `${state}, ${flaw}: ${html}`));
      if (state === "open") host.send({ close_round: host.room.workshop.round });
    }
  };
  let secret;
  /** Each question gets a new connection, to stay under the rate limit. */
  const connect = async () => {
    const host = await joinRoom(baseURL, code, { key, secret, is_mine: true });
    secret = host.seated.secret;
    return host;
  };
  const questions = (
    await Promise.all((await json("/lessons/index.json")).map(({ slug }) => questionsOf(slug)))
  ).flat();
  assert.ok(questions.length > 40, `found ${questions.length} questions`);
  const longest = questions.toSorted((a, b) => b.nLines - a.nLines).slice(0, N_LONGEST);
  const reviews = questions.filter(({ slug }) => slug === "do-you-need-a-lock");
  for (const { slug, html, place } of sweep([...new Set([...longest, ...reviews])])) {
    const host = await connect();
    await host.show({ lesson: slug, view, ...place });
    await check(host, html);
    // A listing takes the diagram's place.
    if (!(await projector.locator(".text pre").first().isVisible())) {
      problems.push(...(await projector.evaluate(smallText, 18)).map((flaw) => `${slug}: ${flaw}`));
    }
  }
  const host = await connect();
  const words = (length) => "The lease holder writes. ".repeat(9).slice(0, length);
  await host.go({ aside: questionStop(words(200), Array(6).fill(words(80))) });
  await check(host, words(200));
  host.close();
  assert.deepEqual(problems, []);
}

test("the longest questions and their results fit at 390x664, and in Present mode at 1280x720", () =>
  browser.visit({ viewport: { width: 390, height: 664 } }, (phone) =>
    browser.visit(PROJECTOR, (projector) => checkLongestQuestions(phone, projector)),
  ));

test("the notice about a missing diagram is readable in Present mode", (t) =>
  browser.visit(PROJECTOR, async (page) => {
    const { code, key } = await json("/api/rooms", { method: "POST" });
    const host = await joinRoom(baseURL, code, { key });
    t.after(host.close);
    await host.show({ lesson: ROOM_HOLDER.slug, variant: ROOM_HOLDER.first.variant, step: 1 });
    await page.goto(`/room/${code}`);
    await page.getByRole("button", { name: "Present" }).click();
    await sees(page.locator("[data-presents]"), "only on the presenter's screen");
    assert.deepEqual(await page.evaluate(unreadableText), []);
  }));

test("a slow download and a failed one are readable in Present mode", () =>
  browser.visit({ ...PROJECTOR, networkErrors: ["ERR_FAILED"] }, async (page) => {
    await createRoom(page);
    await page.keyboard.press("p");
    const failure = Promise.withResolvers();
    await page.route("**/plans.json", (route) => failure.promise.then(() => route.abort()));
    await page.reload();
    await sees(page.locator("[data-presents]"), "Loading the lessons…");
    assert.deepEqual(await page.evaluate(unreadableText), []);
    failure.resolve();
    await button(page, "Try again").waitFor();
    assert.deepEqual(await page.evaluate(unreadableText), []);
  }));

async function assertReadable(page) {
  assert.deepEqual(await page.evaluate(unreadableText), []);
  assert.deepEqual(await page.evaluate(flaws, ".stage-drawing"), []);
}

/** Checks two rounds of voting, and then the answer. */
async function checkVote(page, checkBeforeAnswer) {
  for (const label of ["Close voting", "Vote again", "Close voting", "Show the answer"]) {
    await button(page, label).waitFor();
    await assertReadable(page);
    await checkBeforeAnswer();
    await button(page, label).click();
  }
  await page.getByRole("img", { name: "Correct answer:" }).waitFor();
  await new LessonPage(page).settled();
  await assertReadable(page);
  const answer = page.locator(".option[data-state=right]");
  const [box, bar] = await Promise.all([answer, answer.locator(".vote-bar").first()].map((it) => it.boundingBox()));
  assert.ok(bar.y + bar.height <= box.y + box.height, "the correct answer's bar is inside its box");
}

test("a projected lesson is readable in its steps and through a revote", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: half-a-step");
    const lesson = new LessonPage(page);
    await lesson.ready();
    while (!(await lesson.debrief.isVisible())) {
      if (await lesson.prediction.isVisible()) await checkVote(page, () => page.locator(".prose .text").waitFor());
      else await assertReadable(page);
      await lesson.goOn();
    }
  }),
);

test("a review shows its code beside the ballot, and keeps it beside the answer and the diagram", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: do-you-need-a-lock");
    const lesson = new LessonPage(page);
    await lesson.ready();
    await lesson.ask();
    await browser.visit({}, async (laptop) => {
      await laptop.goto(page.url());
      await checkVote(page, async () => {
        // The totals of a closed vote fill the projector.
        const isClosed = await page.getByText("Voting is closed").isVisible();
        for (const screen of isClosed ? [laptop] : [page, laptop]) {
          const ballot = await screen.locator(".ballot").boundingBox();
          const code = await screen.locator(".text pre").boundingBox();
          assert.ok(code.x + code.width <= ballot.x, "the code is left of the ballot");
          await screen.locator("#stage").waitFor({ state: "hidden" });
        }
      });
      for (const screen of [page, laptop]) await screen.locator("#stage .stage-drawing").waitFor();
      for (const part of [".text pre", ".option[data-state=right]"]) await inView(page.locator(part));
    });
  }));

test("a challenge's code fits a projector, beside the scoreboard and through its solution", async () => {
  const slugs = (await json("/challenges/index.json")).map((challenge) => challenge.slug);
  // The sample has three clients, and so the most code.
  for (const slug of sweep(slugs, (one) => one === "reuse-a-token"))
    await browser.visit(PROJECTOR, async (page) => {
      await present(page, `challenge: ${slug}`);
      await page.getByRole("region", { name: "Scoreboard" }).waitFor();
      assert.equal(await page.locator(".code-card.optional:not(:visible)").count(), 0);
      for await (const cue of followCues(page, await openRemote(page))) {
        await assertReadable(page);
        if (cue.includes("closes voting")) break;
      }
    });
});

// talk.spec.mjs and hour.spec.mjs check the screens of the demo and the hour.
test("every screen of the other built-in plans fits a projector, with a vote for each answer", WEEKLY, (t) =>
  browser.visit(PROJECTOR, async (page) => {
    const plans = await json("/plans.json");
    const slugs = (some) => new Set(some.flatMap((plan) => plan.stop.flatMap((stop) => stop.lesson ?? [])));
    const unchecked = slugs(plans).difference(slugs(plans.filter((plan) => [10, 60].includes(plan.minutes))));
    const challenges = (await json("/challenges/index.json")).map((challenge) => challenge.slug);
    const line = (slug) => `${challenges.includes(slug) ? "challenge" : "lesson"}: ${slug}`;
    await present(page, [...unchecked].map(line).join("\n"));
    const code = page.url().split("/").at(-1);
    const voters = await Promise.all([0, 1, 2, 3].map(() => joinRoom(baseURL, code)));
    for (const voter of voters) t.after(voter.close);
    for await (const cue of followCues(page, await openRemote(page))) {
      assert.doesNotMatch(cue, /turns to page/);
      await assertReadable(page);
      if (!cue.includes("closes voting")) continue;
      const room = await json(`/api/rooms/${code}`);
      voters.forEach((voter, index) => voter.send(cast(room, index % room.poll.question.n_answers)));
      await sees(page, "4 of 4 have voted");
    }
  }),
);
