// Records scripts with jobs, as saved scripts, links, files, images and a plan.
//
// Between them, the scripts in `jobs` have every form of job line. Each sample expects the requests that the script
// made when it was typed.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { until } from "../../../../worker/tests/support.mjs";
import { GOALS, play } from "../../goals.mjs";
import { LessonPage } from "../../pages.mjs";
import { button } from "../../presenting.mjs";
import { publishedLesson } from "../../published.mjs";
import { eventsOf, jobRunOf } from "../job-views.mjs";
import { linesOf } from "../readers.mjs";
import { openShare, typeScript } from "./sandbox.mjs";
import { addScenario, setPlanTitle } from "./workshop.mjs";
import { editorOf, runAll } from "../../sandbox-page.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./fixture.mjs").Fixture} Fixture */

/** @param {string} name */
const readScript = (name) => readFileSync(join(import.meta.dirname, "jobs", `${name}.txt`), "utf8");

const SEARCHED = readScript("billing");
const [LEASES, FAILURES] = ["leases", "failures"].map(readScript);
/** The first variant is the default. */
const KEYED = FAILURES.replace(/^(variant drafts .*\n)(variant keyed .*\n)/m, "$2$1");
const SANDBOX = "/lab#scripts";

/**
 * Waits for the open script to end, and adds it in each form that keeps it.
 * @param {Fixture} fixture
 * @param {Page} page
 * @param {string} name
 * @param {string[]} imageFormats
 */
async function addRun(fixture, page, name, imageFormats) {
  const [, lastStep] = [...(await editorOf(page).inputValue()).matchAll(/^step (\S+)/gm)].at(-1);
  await until(async () => (await eventsOf(page)).some(({ step }) => step === lastStep));
  const expected = await jobRunOf(page);
  /** @type {(form: string, sample: { view: string, url?: string, file?: string, storage?: string }) => void} */
  const add = (form, sample) =>
    fixture.add({ title: `${form} with the job "${name}" makes the same requests`, url: SANDBOX, expected, ...sample });
  add("a saved script", { view: "jobScript", storage: await fixture.addStorage(`job-${name}`, page) });
  add("a link", { view: "job", url: await openShare(page) });
  await page.getByText("Export or embed").click();
  add("a file", { view: "jobScript", file: await fixture.addDownload(`job-${name}.txt`, button(page, "Script")) });
  for (const format of imageFormats) {
    const file = await fixture.addDownload(`job-${name}.${format.toLowerCase()}`, button(page, `${format} image`));
    add(`an exported ${format} image`, { view: "job", file });
  }
}

/** @type {import("./recorders.mjs").Recorder} */
async function recordSearchedJob(fixture, page) {
  await typeScript(page, SEARCHED);
  await page.getByText("A run with 1 fault breaks").waitFor();
  await addRun(fixture, page, "billing", ["SVG", "PNG"]);
  const file = await fixture.addDownload("job-recording.json", button(page, "Recording"));
  fixture.add({
    title: "a job's recording has its title and verdict",
    view: "recording",
    url: SANDBOX,
    file,
    expected: { title: "Billing job — 請求", balances: {}, isViolated: true },
  });
}

/** @type {(name: string, script: string, imageFormats: string[]) => import("./recorders.mjs").Recorder} */
const recordSteppedJob = (name, script, imageFormats) => async (fixture, page) => {
  await typeScript(page, script);
  await runAll(page);
  await page.getByRole("heading", { level: 1, name: /^title "(.*)"/.exec(script)[1] }).waitFor();
  await addRun(fixture, page, name, imageFormats);
};

/** @type {import("./recorders.mjs").Recorder} */
async function recordPlanWithJobs(fixture, page) {
  const stops = Object.entries({ "Two sellers": LEASES, "Two billers": FAILURES }).map(([title, script]) => ({
    title,
    script: linesOf(script),
    minutes: 5,
    notes: "",
    isOptional: false,
  }));
  await page.goto("/room/talk");
  await button(page, "Create or load a plan").click();
  for (const stop of stops) await addScenario(page, stop);
  const title = "Our jobs";
  await setPlanTitle(page, title);
  const plan = { view: "plan", url: page.url(), expected: { title, stops } };
  const file = await fixture.addDownload("job-plan.txt", button(page, "Save as a file"));
  fixture.add({ title: "a plan file has its scenarios' jobs", file, ...plan });
  const storage = await fixture.addStorage("job-plan", page);
  fixture.add({ title: "a saved plan has its scenarios' jobs", storage, ...plan });
  await button(page, "Close").click();
  fixture.add({
    title: "a link has the script of a plan with jobs",
    view: "planScript",
    url: await page.getByRole("link", { name: "Read the script" }).getAttribute("href"),
    expected: { title, texts: ["B crashes, and starts over", "C retries a lost email, and D gives up"] },
  });
}

/** @type {import("./recorders.mjs").Recorder} */
async function recordLessonWithJobs(fixture, page) {
  const [lesson, published] = [new LessonPage(page), await publishedLesson("charge-a-card-once")];
  const goal = published.step("charge-twice");
  await lesson.openAt(goal);
  await play(lesson, GOALS[goal.id].win);
  await lesson.broken.waitFor();
  fixture.add({
    title: "a tab resumes a job's goal after its last move",
    view: "goal",
    storage: await fixture.addStorage("job-goal", page, { tab: true }),
    url: page.url(),
    expected: { step: goal.id, balances: {}, isViolated: true },
  });

  await lesson.openAt(published.step("retried", "stored"));
  const url = await openShare(page);
  await page.keyboard.press("Escape");
  const expected = { ...(await jobRunOf(page)), title: published.json.entry.title };
  fixture.add({ title: "a link shared from a lesson with jobs makes the same requests", view: "job", url, expected });
}

export const JOB_RECORDERS = [
  recordLessonWithJobs,
  recordSearchedJob,
  recordSteppedJob("leases", LEASES, ["SVG"]),
  recordSteppedJob("drafts", FAILURES, ["SVG"]),
  recordSteppedJob("keyed", KEYED, []),
  recordPlanWithJobs,
];
