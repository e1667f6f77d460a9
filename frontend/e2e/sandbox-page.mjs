// The sandbox's tabs, examples and command line.

/** @typedef {import("playwright-core").Page} Page */

/**
 * @param {Page} page
 * @param {"Scenario" | "Build" | "Script" | "Open"} name
 */
export function sandboxTab(page, name) {
  return page.getByRole("tablist", { name: "Scenario" }).getByRole("tab", { name }).click();
}

/**
 * Opens the sandbox at one of its examples.
 * @param {Page} page
 * @param {string | RegExp} [title]
 */
export async function openExample(page, title = "A lease with a ledger") {
  await page.goto("about:blank");
  await page.goto("/lab#ready=lock");
  await sandboxTab(page, "Open");
  await page.getByTestId("scenes").getByRole("button", { name: title }).click();
  await page.getByRole("heading", { level: 1, name: title }).waitFor();
}

/**
 * Types a command in the Build tab.
 * @param {Page} page
 * @param {string} command
 */
export async function enterCommand(page, command) {
  await sandboxTab(page, "Build");
  await page.getByLabel(/^Command/).fill(command);
  await page.keyboard.press("Enter");
}
