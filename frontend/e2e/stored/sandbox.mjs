// Opens a sample in the sandbox.

import { openLibrary, runAll } from "../sandbox-page.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./record/fixture.mjs").Sample} Sample */

/**
 * @param {Page} page
 * @param {Sample} sample
 */
export async function openSandbox(page, { url, file }) {
  await page.goto(url);
  if (file) await page.getByLabel("Import a file").setInputFiles(file);
}

/**
 * Opens the sample's file, or else the saved script with this title, and runs all of its steps.
 * @param {Page} page
 * @param {Sample} sample
 * @param {string} title
 */
export async function runScript(page, sample, title) {
  await openSandbox(page, sample);
  if (!sample.file) {
    await openLibrary(page);
    await page.getByTestId("own-scenes").getByText(title).click();
  }
  await page.getByRole("heading", { level: 1, name: title }).waitFor();
  await runAll(page);
}
