// The running system, on the home page or in the sandbox.

/** @typedef {import("playwright-core").Page} Page */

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
    await this.diagram.getByRole("button", { name: "Inspect", exact: true }).waitFor();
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
}
