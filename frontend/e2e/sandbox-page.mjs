// The sandbox's examples and command line.

/** @typedef {import("playwright-core").Page} Page */

/** @param {Page} page */
export function toggleLibrary(page) {
  return page.getByRole("button", { name: "Examples and saved" }).click();
}

/**
 * Opens the sandbox at one of its examples.
 * @param {Page} page
 * @param {string | RegExp} [title]
 */
export async function openExample(page, title = "A lease with a ledger") {
  await page.goto("about:blank");
  await page.goto("/lab#scripts");
  await toggleLibrary(page);
  await page.getByTestId("scenes").getByRole("button", { name: title }).click();
  await page.getByRole("heading", { level: 1, name: title }).waitFor();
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
 * Runs a single command.
 * @param {Page} page
 * @param {string} command
 */
export async function enterCommand(page, command) {
  await page.getByRole("tab", { name: "Commands" }).click();
  await page.getByRole("textbox", { name: /^Command/ }).fill(command);
  await page.keyboard.press("Enter");
}
