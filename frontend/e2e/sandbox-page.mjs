// The sandbox's editor, examples and saved scenarios.

import { readFileSync } from "node:fs";
import { deflateSync } from "node:zlib";

/** @typedef {import("playwright-core").Page} Page */

/**
 * The URL fragment that opens a script after its last step.
 * @param {string} script
 */
export function fragmentOf(script) {
  const bytes = deflateSync(script).toString("base64url");
  return `step=${script.match(/^step /gm)?.length ?? 0}&deflate=${bytes.length}.${bytes}`;
}

/** The example in which two clients take turns under a lease. */
export const DEPOSIT = fragmentOf(readFileSync(new URL("../../lessons/scenes/deposit.txt", import.meta.url), "utf8"));

/** @param {Page} page */
export function openLibrary(page) {
  return page.getByRole("button", { name: "Examples and saved" }).click();
}

/**
 * The editor's tab that is in front, with the methods of a text field's locator.
 * @param {Page} page
 */
export function editorOf(page) {
  const field = page.locator(".editor [role=textbox]");
  return {
    field,
    /** CodeMirror draws only the lines in view, so this asks for its document. */
    inputValue: () => field.evaluate((it) => String(/** @type {any} */ (it).cmTile.view.state.doc)),
    /** @param {string} text replaces everything, as a paste does */
    async fill(text) {
      await field.press("ControlOrMeta+a");
      await field.evaluate((element, pasted) => {
        const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", pasted);
        element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
      }, text);
    },
  };
}

/**
 * Waits until the diagram belongs to the text in the editor.
 * @param {Page} page
 */
export const isDrawn = (page) => page.locator(".drawn:not([inert]) > #stage").waitFor();

/**
 * Plays all steps in a new lab.
 * @param {Page} page
 */
export async function runAll(page) {
  await isDrawn(page);
  await page.getByTestId("play-all").click();
}

/**
 * Opens the list of faults, unless it is open.
 * @param {Page} page
 */
export async function openFaults(page) {
  await isDrawn(page);
  const button = page.getByTestId("break");
  if ((await button.getAttribute("aria-expanded")) === "false") await button.click();
}

/**
 * Opens the sandbox at one of its examples.
 * @param {Page} page
 * @param {string | RegExp} [title]
 */
export async function openExample(page, title = "A lease with a ledger") {
  await page.goto("about:blank");
  await page.goto("/lab#scripts");
  await openLibrary(page);
  await page.getByTestId("scenes").getByRole("button", { name: title }).click();
  await page.getByRole("heading", { level: 1, name: title }).waitFor();
  await isDrawn(page);
}

/**
 * Selects an item of the More menu.
 * @param {Page} page
 * @param {string} name
 */
export async function selectFromMore(page, name) {
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("button", { name, exact: true }).click();
}

/**
 * Types a step with one command at the end of the script.
 * @param {Page} page
 * @param {string} command
 */
export async function addStep(page, command) {
  const editor = editorOf(page);
  const text = await editor.inputValue();
  await editor.fill(`${text.trimEnd()}\n\nstep typed-${text.length} ""\n  ${command}\n`);
  await isDrawn(page);
}

/**
 * The versions of each saved scenario, with the newest scenario and version first.
 * @param {Page} page
 */
export function savedScenarios(page) {
  return page.evaluate(() => {
    const keys = Object.keys(localStorage).filter((key) => /^fencepost\.document\.scenario\.\d+\.\d+$/.test(key));
    keys.sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
    const scenarios = Map.groupBy(keys, (key) => key.split(".")[3]).values();
    return [...scenarios].map((versions) => versions.map((key) => String(JSON.parse(localStorage[key]).text)));
  });
}

/**
 * Runs in the page.
 * @param {"localStorage" | "sessionStorage"} name
 */
export function fillStorage(name) {
  const storage = window[name];
  for (let size = 2 ** 23; size >= 1; size /= 2) {
    try {
      storage.setItem("filler", (storage.filler ?? "") + "x".repeat(size));
    } catch {
      // A smaller piece may still fit.
    }
  }
}
