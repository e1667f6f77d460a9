// Records a learner's progress in lessons and challenges, and links to them.

import { GOALS, play } from "../../goals.mjs";
import { LessonPage } from "../../pages.mjs";
import { button, download, sees } from "../../presenting.mjs";
import { FENCEPOST, HOLDER, LOST_DEPOSIT, PREDICTED_WRITE, RETRIED_WRITE } from "../../published.mjs";
import { linesOf } from "../readers.mjs";
import { openShare } from "./sandbox.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./fixture.mjs").Fixture} Fixture */

const CHALLENGE = "lose-an-update";
const [A, B] = [/^(Step|Resume) A/, "Step B"];
/** One move longer than the shortest attack, so that no page shows its length by default. */
const ATTACK = [B, A, "Pause A", B, B, B, A];

/** Another attack, one move short of a win. */
const UNFINISHED = [A, "Pause A", B, B, B];

/** @param {import("../../published.mjs").Step} step */
const positionOf = ({ slug, variant, id }) => ({ lesson: slug, variant, step: id });
/** @type {(step: import("../../published.mjs").Step, text: string) => object} */
const answerOf = ({ question }, text) => ({ question: question.id, option: question.answers.indexOf(text) });

/**
 * Opens the first goal. `runTo` would also play it.
 * @param {LessonPage} lesson
 */
async function openGoal(lesson) {
  await lesson.open(HOLDER.slug);
  await lesson.runTo(LOST_DEPOSIT.previous);
  await lesson.goOn();
}

/**
 * Finishes a lesson, and returns its answer.
 * @param {LessonPage} lesson
 */
async function finishLesson(lesson) {
  const repair = HOLDER.step("repair");
  await openGoal(lesson);
  await play(lesson, GOALS[LOST_DEPOSIT.id].win);
  await lesson.predict(repair.question.right);
  await lesson.runToEnd();
  return answerOf(repair, repair.question.right);
}

/**
 * Leaves a lesson after a right and a wrong answer, and returns both.
 * @param {LessonPage} lesson
 */
async function leaveLesson(lesson) {
  const answers = [];
  await lesson.open(FENCEPOST.slug);
  for (const [step, kind] of [
    [FENCEPOST.step("second"), "right"],
    [PREDICTED_WRITE, "wrong"],
  ]) {
    await lesson.runTo(step);
    await lesson.answer(step.question[kind]);
    answers.push(answerOf(step, step.question[kind]));
  }
  return answers;
}

/**
 * @param {Page} page
 * @param {(string | RegExp)[]} moves
 */
async function attack(page, moves) {
  await page.goto("about:blank");
  await page.goto(`/challenges/${CHALLENGE}`);
  for (const name of moves) await page.getByRole("button", { name }).press("Enter");
  await sees(page, `${moves.length} moves`);
}

/**
 * Wins a challenge without fixing it, and records its links.
 * @param {Fixture} fixture
 * @param {Page} page
 */
async function winChallenge(fixture, page) {
  await attack(page, ATTACK);
  await sees(page, "Your attack also worked on Durable Objects");
  await button(page.getByRole("main"), "Share").click();
  fixture.add({
    title: "a link replays an attempt at a challenge",
    view: "attempt",
    url: await page.getByLabel("A replay of this attempt").inputValue(),
    expected: { moves: ATTACK.length, balances: { ledger: 95 } },
  });
  fixture.add({
    title: "a link has a score",
    view: "score",
    url: await page.getByLabel("Your score").inputValue(),
    expected: { moves: ATTACK.length },
  });
}

/** @type {import("./recorders.mjs").Recorder} */
export async function recordLearner(fixture, page) {
  const lesson = new LessonPage(page);
  const answers = [await finishLesson(lesson), ...(await leaveLesson(lesson))];
  await winChallenge(fixture, page);
  await attack(page, UNFINISHED);
  const unfinished = page.url();
  await page.goto("/progress");
  await button(page, "Menu").click();
  await page.getByLabel("Theme").selectOption("Dark");
  await page.keyboard.press("Escape");

  const storage = await fixture.addStorage("learner", page);
  const progress = {
    view: "progress",
    url: "/progress",
    expected: {
      status: { [HOLDER.slug]: "done", [FENCEPOST.slug]: "started", [CHALLENGE]: "started" },
      best: { [CHALLENGE]: ATTACK.length },
      finished: { [HOLDER.slug]: [HOLDER.first.variant, HOLDER.last.variant] },
      answers: Object.fromEntries(answers.map(({ question, option }) => [question, option])),
    },
  };
  fixture.add({ title: "saved progress has its lessons, answers and best win", storage, ...progress });
  const file = await fixture.addDownload("progress.json", button(page, "Export progress"));
  fixture.add({ title: "a progress file has its lessons, answers and best win", file, ...progress });
  fixture.add({
    title: "an unfinished lesson resumes at its step, with its answer",
    view: "lesson",
    storage,
    url: `/lessons/${FENCEPOST.slug}`,
    expected: { ...positionOf(PREDICTED_WRITE), ...answers.at(-1) },
  });
  fixture.add({
    title: "a saved attack is replayed against a fix",
    view: "fix",
    storage,
    url: `/challenges/${CHALLENGE}#fix=fence`,
    expected: { stoppedAtMove: ATTACK.length },
  });
  fixture.add({
    title: "an unfinished attack is still the player's own",
    view: "ownAttempt",
    storage,
    url: unfinished,
    expected: { wonIn: UNFINISHED.length + 1 },
  });
  fixture.add({
    title: "the theme and the current lesson are restored",
    view: "header",
    storage,
    url: "/glossary",
    expected: { theme: "dark", continues: `/lessons/${FENCEPOST.slug}` },
  });
}

/** @type {import("./recorders.mjs").Recorder} */
export async function recordLessonLinks(fixture, page) {
  const lesson = new LessonPage(page);
  await openGoal(lesson);
  await play(lesson, GOALS[LOST_DEPOSIT.id].win.slice(0, -1));
  fixture.add({
    title: "a tab resumes a goal after its last move",
    view: "goal",
    storage: await fixture.addStorage("goal", page, { tab: true }),
    url: page.url(),
    expected: { step: LOST_DEPOSIT.id, balances: { ledger: 120 }, isViolated: false },
  });

  fixture.add({
    title: "a link opens a lesson's step",
    view: "lesson",
    url: RETRIED_WRITE.link,
    expected: positionOf(RETRIED_WRITE),
  });
  await lesson.openAt(RETRIED_WRITE);
  const url = await openShare(page);
  await page.getByText("Export or embed").click();
  fixture.add({
    title: "a link shared from a lesson has its script, variant and step",
    view: "scenario",
    url,
    expected: { script: await exportedLines(page), balances: { ledger: 115 }, isViolated: false },
  });
}

/**
 * The lines of the lesson's script, without the `predict` lines that the sandbox leaves out.
 * @param {Page} page
 */
async function exportedLines(page) {
  return linesOf(await download(page, "Script")).filter((line) => !/^(\[.*\] )?predict /.test(line));
}
