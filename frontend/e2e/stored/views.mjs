// Opens a stored sample in the current build, and reads what the user sees.
//
// A view opens its sample's `url` or imports its `file`, and returns a function that reads the page in
// the shape of `expected`. It uses `expected` only to know what to look for.

import { text } from "node:stream/consumers";

import { BreakPage, LessonPage } from "../pages.mjs";
import { button, createRoom } from "../presenting.mjs";
import { publishedLesson } from "../published.mjs";
import { RunningPage } from "../running-page.mjs";
import { JOB_VIEWS } from "./job-views.mjs";
import { headingOf, linesOf, numberIn, outcomeOf } from "./readers.mjs";
import { openSandbox, runScript } from "./sandbox.mjs";
import { WORKSHOP_VIEWS } from "./workshop-views.mjs";
import { editorOf } from "../sandbox-page.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./record/fixture.mjs").Sample} Sample */
/** @typedef {(page: Page, sample: Sample) => Promise<() => Promise<object>>} View */

/**
 * The IDs of the open step and of its lesson.
 * @param {Page} page
 */
async function positionOf(page) {
  const slug = new URL(page.url()).pathname.split("/").at(-1);
  const published = await publishedLesson(slug);
  const [title, label] = [await headingOf(page), await new LessonPage(page).stop()];
  const steps = published.json.variants.flatMap(({ id }) => published.steps(id));
  return steps.find((step) => step.title === title && step.label === label);
}

/**
 * The index of the learner's answer among the question's options.
 * @param {LessonPage} lesson
 * @param {import("../published.mjs").Question} question
 */
async function answerOf({ prediction }, question) {
  const verdict = await prediction.locator("[data-verdict]").evaluateAll(([it]) => it?.dataset.verdict);
  const [chosen] = await prediction.locator(`[data-state=${verdict}] label`).allTextContents();
  return { question: question.id, option: question.answers.indexOf(chosen) };
}

/** @type {View} */
async function lesson(page, { url }) {
  const lessonPage = new LessonPage(page);
  await page.goto(url);
  await lessonPage.ready();
  return async () => {
    const { slug, variant, id, question } = (await positionOf(page)) ?? {};
    const answer = question ? await answerOf(lessonPage, question) : {};
    return { lesson: slug, variant, step: id, ...answer };
  };
}

/** @type {View} */
async function goal(page, { url }) {
  await new LessonPage(page).open(url.split("/").at(-1));
  return async () => ({ step: (await positionOf(page))?.id, ...(await outcomeOf(page)) });
}

/**
 * The lessons or challenges that the page lists.
 * @param {Page} page
 */
function readCourseRows(page) {
  return page.locator("[data-lesson], [data-challenge]").evaluateAll((all) =>
    all.map((row) => ({
      slug: row.dataset.lesson ?? row.dataset.challenge,
      status: row.querySelector("[data-progress]")?.dataset.progress,
      best: row.querySelector(".challenge-best")?.textContent,
    })),
  );
}

/**
 * The status of each started lesson and challenge, the shortest wins, and the saved answers.
 * @type {View}
 */
async function progress(page, { url, file }) {
  await page.goto(url);
  if (file) {
    await page.getByLabel("Import progress").setInputFiles(file);
    await page.getByRole("main").getByRole("status").waitFor();
  }
  // No page lists every answer, but an export does.
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Export progress").click()]);
  const { lessons } = JSON.parse(await text(await download.createReadStream()));
  const answers = Object.assign({}, ...Object.values(lessons).map((saved) => saved.answers));
  const completed = Object.entries(lessons).filter(([, saved]) => saved.finished.length > 0);
  const finished = Object.fromEntries(completed.map(([slug, saved]) => [slug, saved.finished]));
  await page.goto("/challenges");
  const challenges = await readCourseRows(page);
  await page.goto("/");
  return async () => {
    const rows = [...challenges, ...(await readCourseRows(page))];
    const started = rows.filter((row) => row.status);
    return {
      status: Object.fromEntries(started.map((row) => [row.slug, row.status])),
      best: Object.fromEntries(started.filter((row) => row.best).map((row) => [row.slug, numberIn(row.best)])),
      finished,
      answers,
    };
  };
}

/** @type {View} */
async function header(page, { url }) {
  await page.goto(url);
  return async () => ({
    theme: await page.locator("html").getAttribute("data-theme"),
    continues: await page.locator("#continue").getAttribute("href"),
  });
}

/** @type {View} */
async function attempt(page, { url }) {
  await page.goto(url);
  return async () => ({
    moves: numberIn(await page.getByRole("main").innerText(), /(\d+) moves/),
    balances: (await outcomeOf(page)).balances,
  });
}

/** @type {View} */
async function score(page, { url }) {
  await page.goto(url);
  return async () => ({ moves: numberIn(await page.getByRole("main").innerText(), /needed (\d+) moves/) });
}

/**
 * Makes an attack's last move. The win counts only if the earlier moves are the player's own.
 * @type {View}
 */
async function ownAttempt(page, { url }) {
  await page.goto(url);
  await page.getByRole("button", { name: /^(Step|Resume) A/ }).press("Enter");
  return async () => ({ wonIn: numberIn(await page.getByRole("main").innerText(), /You broke it in (\d+)/) });
}

/**
 * A fix's page replays the player's saved attack against the fix.
 * @type {View}
 */
async function fix(page, { url }) {
  await page.goto(url);
  return async () => ({
    stoppedAtMove: numberIn(await page.getByRole("main").innerText(), /Your attack is stopped at move (\d+)/),
  });
}

/** @type {View} */
async function search(page, { url }) {
  const checker = new BreakPage(page);
  await checker.open(new URL(url, "http://localhost").search);
  const result = await checker.search();
  const disabled = page.locator("[data-rule]").filter({ has: page.getByRole("checkbox", { checked: false }) });
  return async () => ({
    off: await disabled.evaluateAll((all) => all.map((rule) => rule.dataset.rule)),
    losses: Number(await checker.bound("Lost messages").inputValue()),
    result,
    steps: await checker.schedule.count(),
  });
}

/** @type {View} */
async function schedule(page, { url, file }) {
  await page.goto(url);
  const sample = page.getByText(/^Sample:/);
  await sample.waitFor();
  await page.getByLabel("Open a schedule file").setInputFiles(file);
  await sample.waitFor({ state: "hidden" });
  return async () => ({
    invariant: (await page.getByRole("heading", { name: /violated/ }).innerText()).split(": ").at(-1),
    events: await page.getByRole("region", { name: "Events" }).getByRole("listitem").count(),
  });
}

/** @param {Page} page */
const readScenario = async (page) => ({
  script: linesOf(await editorOf(page).inputValue()),
  ...(await outcomeOf(page)),
});

/**
 * A script, and the outcome at the step where it opens.
 * @type {View}
 */
async function scenario(page, sample) {
  await openSandbox(page, sample);
  return () => readScenario(page);
}

/**
 * A script that opens at its start, from a file or the saved scenarios, and the outcome of all its steps.
 * @type {View}
 */
async function script(page, sample) {
  await runScript(page, sample, /^title "(.*)"/m.exec(sample.expected.script.join("\n"))[1]);
  return () => readScenario(page);
}

/** @type {View} */
async function draft(page, { url }) {
  await page.goto(url);
  const editor = editorOf(page);
  const text = await editor.inputValue();
  await button(page, "Undo").click();
  return async () => ({ text, afterUndo: await editor.inputValue() });
}

/**
 * The deployment that a new link points to.
 * @type {View}
 */
async function share(page, { url }) {
  await page.goto(url);
  await page.getByTestId("share").click();
  return async () => ({ origin: URL.parse(await page.getByTestId("link-text").inputValue())?.origin });
}

/** @type {View} */
async function recording(page, sample) {
  await openSandbox(page, sample);
  return async () => ({ title: await headingOf(page), ...(await outcomeOf(page)) });
}

/** @type {View} */
async function embed(page, { url }) {
  await page.goto(url);
  return async () => ({ step: numberIn(await page.getByTestId("step").innerText()), ...(await outcomeOf(page)) });
}

/** @param {RunningPage} system */
const reportsViolation = async (system) => (await system.report.getAttribute("data-tone")) === "harm";

/** @type {View} */
async function run(page, { url, expected }) {
  const system = new RunningPage(page);
  await system.open(url);
  return async () => {
    const shown = (await system.report.or(system.diagram).allInnerTexts()).join(" ").match(/\$\d+/g) ?? [];
    const amounts = expected.amounts.filter((amount) => shown.includes(amount));
    return { amounts, isViolated: await reportsViolation(system) };
  };
}

/**
 * Returns to the running system, and reads its outcome and the table's cells in which a run has broken the design.
 * @type {View}
 */
async function table(page, { url }) {
  const system = new RunningPage(page);
  await page.goto(url);
  await page.getByRole("link", { name: "Table of fixes" }).click();
  return async () => {
    const cells = await page.getByRole("table").ariaSnapshot();
    const breaks = [...cells.matchAll(/button "(.*?): breaks"/g)].map(([, name]) => name);
    return { breaks, isViolated: await reportsViolation(system) };
  };
}

/**
 * The access code that the page creates a room with.
 * @type {View}
 */
async function access(page, { url }) {
  await new RunningPage(page).open(url);
  const [request] = await Promise.all([page.waitForRequest("/api/rooms"), createRoom(page)]);
  return async () => ({ code: request.headers()["fencepost-access-token"] });
}

/** By the `view` of a sample. */
export const VIEWS = {
  lesson,
  goal,
  progress,
  header,
  attempt,
  score,
  ownAttempt,
  fix,
  search,
  schedule,
  scenario,
  script,
  draft,
  share,
  recording,
  embed,
  run,
  table,
  access,
  ...JOB_VIEWS,
  ...WORKSHOP_VIEWS,
};
