// The actions of a workshop's presenter and attendees.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { until } from "../../worker/tests/support.mjs";
import { ON_A_TIMER } from "./pages.mjs";

export const PROJECTOR = { viewport: { width: 1280, height: 720 } };
export const PHONE = { viewport: { width: 390, height: 664 } };

export const button = (page, name) => page.getByRole("button", { name, exact: true });
export const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

/** Waits until no part of the element is scrolled out of view. */
export async function inView(locator) {
  const ratio = (element) =>
    new Promise((resolve) => new IntersectionObserver(([entry]) => resolve(entry.intersectionRatio)).observe(element));
  await until(async () => (await locator.evaluate(ratio)) > 0.99, `${locator} to be in view`);
}

/** Returns the attendees' URL. */
export async function createRoom(page) {
  await page.goto("/room");
  await page.getByRole("button", { name: "Create a room" }).click();
  await sees(page, "Choose a lesson");
  return page.url();
}

/** Loads a plan file on the first screen of a room or a talk. Returns the editor's list of stops. */
export async function loadPlan(page, plan) {
  await button(page, "Create or load a plan").click();
  await page
    .getByLabel("Load a file")
    .setInputFiles({ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from(plan) });
  await button(page, "Save as a file").waitFor();
  // The editor lists a plan before the room has it.
  await page.getByText("Saving…").waitFor({ state: "hidden" });
  const listed = await page.getByTestId("stops").innerText();
  await button(page, "Close").click();
  return listed;
}

/** Creates a room with a plan, and opens its first stop in Present mode. Returns the editor's list of stops. */
export async function present(page, plan) {
  await createRoom(page);
  const listed = await loadPlan(page, plan);
  await page.keyboard.press("p");
  await page.keyboard.press("PageDown");
  return listed;
}

/** Selects an item in the Room menu. */
export async function choose(page, item) {
  await page.getByTestId("room").click();
  await button(page, item).click();
}

export async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, name).click()]);
  return readFileSync(await file.path(), "utf8");
}

export async function vote(page, name) {
  await page.getByRole("radio", { name }).first().check();
}

export async function openRemote(projector) {
  const remote = await projector.context().newPage();
  await remote.setViewportSize(PHONE.viewport);
  await remote.goto(`${projector.url()}/lead`);
  return remote;
}

/**
 * Presses Next whenever the remote says that a press would advance, and yields that cue before each
 * press. Ends at the closing slide.
 */
export async function* followCues(projector, remote) {
  let cue = "";
  while (!cue.includes("closing slide")) {
    const next = await remote.waitForFunction(
      (previous) => {
        const text = document.querySelector("[data-testid=cue]")?.textContent.replace(" Back reopens voting.", "");
        return text !== previous && !/only skips|is ignored|has finished/.test(text) && text?.trim() && text;
      },
      cue,
      ON_A_TIMER,
    );
    cue = await next.jsonValue();
    yield cue;
    await pressAtRest(projector);
  }
}

export async function pressUntilCue(projector, remote, expected) {
  for await (const cue of followCues(projector, remote)) if (cue.includes(expected)) return;
  assert.fail(`no press ${expected}`);
}

/** An alarm can start an animation at any moment, and a press would only skip that. */
const pressAtRest = (projector) =>
  projector.waitForFunction(
    () => {
      const next = document.querySelector("[data-testid=next]:not([data-walking])");
      if (!next || next.innerText.startsWith("Voting")) return false;
      document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown", bubbles: true }));
      return true;
    },
    null,
    ON_A_TIMER,
  );

/** Presses Next on a clicker, and waits until the next screen has played. */
export async function pressNext(projector) {
  const screen = await projector.evaluateHandle(() => {
    const parts = () => [...document.querySelectorAll("main :is(h1, .presented, .ballot-status)")];
    const text = () =>
      parts()
        .map((part) => part.textContent)
        .join();
    return { text, before: text() };
  });
  await pressAtRest(projector);
  await projector.waitForFunction(
    ({ text, before }) =>
      text() !== before &&
      document.querySelector("[data-testid=next]:not([data-walking])") &&
      !document.querySelector("[aria-busy=true], .ballot[data-state=running]"),
    screen,
  );
}

export const CLOSING = "What to do at work";

export async function startDemo(page) {
  await page.goto("/room");
  await button(page, "Start the 10-minute demo").dblclick();
  await sees(page.locator("[data-presents]"), "Two failures in ten minutes");
}

/** Presses Next up to the screen that has `last`. Returns the text of each screen. */
export async function pressUntil(page, last, check = async () => {}) {
  const screens = [];
  while (!screens.at(-1)?.includes(last)) {
    assert.ok(screens.length < 20, "at most 20 presses");
    await pressNext(page);
    screens.push(await page.locator("[data-presents]").innerText());
    await check();
  }
  return screens;
}

/** Makes the server report an address that other devices could open. */
export async function shareServer(page, origin) {
  await page.route("**/api/health", (route) => route.fulfill({ json: { addresses: [origin] } }));
}
