// Browser history, for pages that reload themselves when it changes.

/**
 * Goes back, and waits for the reload. `page.goBack` fails if that reload starts before it has returned.
 * @param {import("playwright-core").Page} page
 */
export async function goBackAndReload(page) {
  await Promise.all([page.waitForEvent("load"), page.evaluate("history.back()")]);
}
