// The list of faults, as the specs and the cost measurement use it.

/** @typedef {import("playwright-core").Page} Page */

/**
 * The list's entries that can be pressed. With the start of a title, also the cards' buttons.
 * @param {Page} page
 * @param {string} [title]
 */
export function entries(page, title = "") {
  const scope = page.locator(`[data-testid=faults]${title && ", .card-controls"}`);
  return scope.getByRole("button", { name: new RegExp(`^${title}`), disabled: false });
}

/**
 * Opens a lesson's "Inject faults" panel at one node's controls, and returns it.
 * @param {Page} page
 * @param {string} node
 */
export async function openAllControls(page, node) {
  await page.getByRole("button", { name: "Inject faults" }).click();
  await page.getByRole("button", { name: "All controls" }).click();
  await chooseNode(page, node);
  return page.getByTestId("tray");
}

/**
 * Shows a node's controls under "All controls".
 * @param {Page} page
 * @param {string} name
 */
export function chooseNode(page, name) {
  return page.getByRole("group", { name: "Node", exact: true }).getByRole("button", { name, exact: true }).click();
}

/**
 * Collects the API path of each lab that the page connects to, oldest first.
 * @param {Page} page
 */
export function watchLabs(page) {
  /** @type {string[]} */
  const paths = [];
  page.on("request", (request) => {
    const path = /\/api\/labs\/[^/?]+/.exec(request.url())?.[0];
    if (path && !paths.includes(path)) paths.push(path);
  });
  return paths;
}
