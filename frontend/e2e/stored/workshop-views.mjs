// The views of plans, talks and rooms. See views.mjs.

import { button } from "../presenting.mjs";
import { headingOf, linesOf } from "./readers.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */
/** @typedef {import("./views.mjs").View} View */

/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const field = (page, name) => page.getByRole("textbox", { name, exact: true });

/**
 * The fields of the stop that is open in the plan editor.
 * @param {Page} page
 */
async function readStop(page) {
  const form = page.locator("#stop-form");
  await form.waitFor();
  const valuesOf = (name) => form.getByRole("textbox", { name }).evaluateAll((all) => all.map((it) => it.value));
  const [[title], [text], [script], [notes], answers] = await Promise.all(
    [/^(Title|Question)$/, /^Text/, /^Script/, /^Notes/, /^Answer \d/].map(valuesOf),
  );
  const correct = await form.getByRole("radio").evaluateAll((all) => all.findIndex((it) => it.checked));
  const stop = {
    title,
    text,
    script: script && linesOf(script),
    ...(answers.length > 0 && { answers: answers.filter(Boolean), correct }),
    lesson: title === undefined ? await selectedLesson(form) : undefined,
    minutes: Number(await form.getByRole("spinbutton", { name: "Minutes" }).inputValue()),
    notes,
    isOptional: await form.getByRole("checkbox").isChecked(),
  };
  return Object.fromEntries(Object.entries(stop).filter(([, value]) => value !== undefined));
}

/**
 * The slug of the lesson that a stop's form has selected.
 * @param {Locator} form
 */
async function selectedLesson(form) {
  const title = await form.locator("option:checked").innerText();
  const course = await (await form.page().request.get("/lessons/index.json")).json();
  return course.find((entry) => entry.title === title)?.slug;
}

/**
 * @param {Page} page
 * @param {string} url
 */
async function openPlanEditor(page, url) {
  await page.goto(url);
  await page.getByRole("button", { name: /^(Create or load a|Edit( the)?) plan$/ }).click();
}

/** @type {View} */
async function plan(page, { url, file }) {
  await openPlanEditor(page, url);
  if (file) await page.getByLabel("Load a file").setInputFiles(file);
  await button(page, "Save as a file").waitFor();
  return async () => {
    const stops = [];
    for (const edit of await button(page, "Edit").all()) {
      await edit.click();
      stops.push(await readStop(page));
      await button(page, "Cancel").click();
    }
    return { title: await field(page, "Workshop title").inputValue(), stops };
  };
}

/**
 * The texts that are on the page.
 * @param {Page} page
 * @param {string[]} texts
 */
async function findTexts(page, texts) {
  const shown = await page.getByRole("main").innerText();
  return texts.filter((text) => shown.includes(text));
}

/** @type {View} */
async function planScript(page, { url, expected }) {
  await page.goto(url);
  return async () => ({ title: await headingOf(page), texts: await findTexts(page, expected.texts) });
}

/**
 * The stop that a talk has reached.
 * @type {View}
 */
async function talk(page, { url, expected }) {
  await page.goto(url);
  return async () => ({
    isPresenting: await page.locator("[data-presents]").isVisible(),
    texts: await findTexts(page, expected.texts),
  });
}

/** @type {View} */
async function stopDraft(page, { url }) {
  await openPlanEditor(page, url);
  await button(page, "Add slide").click();
  return async () => ({ title: await field(page, "Title").inputValue(), text: await field(page, "Text").inputValue() });
}

/**
 * A room's entry in the list of hosted rooms.
 * @type {View}
 */
async function hostedRoom(page, { url, expected }) {
  await page.goto(url);
  return async () => {
    const entry = await page.getByRole("listitem").filter({ hasText: expected.code }).innerText();
    return { code: expected.code, title: entry.includes(expected.title) ? expected.title : entry };
  };
}

/**
 * The credentials that the page joins a room with. The room itself was on the recorder's server.
 * @type {View}
 */
async function join(page, { url }) {
  // Without a WebSocket, the page sends its request to join over HTTP.
  await page.routeWebSocket(/\/api\/rooms\//, (socket) => socket.close());
  const [request] = await Promise.all([page.waitForRequest("/api/rooms/*/messages"), page.goto(url)]);
  const { key, secret } = request.postDataJSON();
  return async () => ({ ...(key && { key }), ...(secret && { secret }) });
}

/** @type {View} */
async function notes(page, { url, expected }) {
  await page.goto(url);
  return async () => ({
    texts: await findTexts(page, expected.texts),
    wrongVotes: await page
      .getByText(/^You chose: /)
      .locator("span")
      .allInnerTexts(),
    nRightVotes: await page.getByText(/^You chose the correct answer/).count(),
  });
}

export const WORKSHOP_VIEWS = { plan, planScript, talk, stopDraft, hostedRoom, join, notes };
