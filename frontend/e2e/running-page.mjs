// The running system, on the home page or in the sandbox.

/** @typedef {import("playwright-core").Page} Page */

export const LAPTOP = { viewport: { width: 1366, height: 680 } };
export const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };

/** The home page's primary buttons in order, each with the report that it leads to. */
export const THREE_FAULTS = [
  ["Pause a client", "Press Resume"],
  ["Resume A", "B's $20 is lost"],
  ["Next: try a fencing token", "Can you sneak in"],
  ["Pause a client", "B has finished a deposit"],
  ["Send A's stale token", "rejects A's stale write"],
  ["Next: break two-phase commit", "Can you freeze"],
  ["Crash the coordinator mid-transfer", "$30 is stuck in doubt"],
];

/**
 * Waits until the whole element is in the window.
 * @param {import("playwright-core").Locator} locator
 */
export async function isOnScreen(locator) {
  await locator.page().waitForFunction(
    (element) => {
      const box = element?.getBoundingClientRect();
      return box && box.height > 0 && box.top >= 0 && box.bottom <= innerHeight + 1;
    },
    await locator.elementHandle(),
  );
}

export class RunningPage {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.report = page.getByRole("region", { name: "Outcome" });
    this.diagram = page.getByRole("region", { name: "Diagram" });
    this.badge = page.getByTestId("badge");
  }

  /** Opens the page, and waits for its wasm. */
  async open(url = "/") {
    await this.page.goto(url);
    await this.page.locator("#shell").waitFor({ state: "detached" });
    await this.report.filter({ hasNotText: "Waiting for the simulator" }).waitFor();
  }

  /** @param {string | RegExp} name */
  button(name) {
    return this.page.getByRole("button", { name, exact: true });
  }

  /** @param {string | RegExp} text */
  says(text) {
    return this.report.getByText(text).first().waitFor();
  }

  /**
   * Presses a button, and waits until the report has this text.
   * @param {string} name
   * @param {string | RegExp} result
   */
  async press(name, result) {
    await this.button(name).click();
    await this.says(result);
  }

  /** Plays the Lease tab's fault to its end. */
  async loseDeposit() {
    for (const [name, result] of THREE_FAULTS.slice(0, 2)) await this.press(name, result);
  }

  /** Opens the Fencing token tab, and plays its fault to its end. */
  async sendStaleToken() {
    await this.press("Fencing token", "stale token");
    for (const [name, result] of THREE_FAULTS.slice(3, 5)) await this.press(name, result);
  }
}
