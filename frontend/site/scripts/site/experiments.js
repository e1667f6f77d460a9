// Loads the wasm bundle when a reader first runs an article's experiment.

import { find } from "./dom.js";

const APP_BUNDLE = "/app.js";

export function enableExperiments() {
  for (const experiment of document.querySelectorAll(".article .experiment")) {
    const button = find("button", HTMLButtonElement, experiment);
    const status = find(".experiment-run p", HTMLElement, experiment);
    status.role = "status";
    const start = async () => {
      button.ariaDisabled = "true";
      status.textContent = "Loading the lab…";
      try {
        await import(APP_BUNDLE);
      } catch {
        status.textContent =
          typeof WebAssembly === "object"
            ? "The lab failed to load. Reload the page to try again."
            : "The lab needs WebAssembly, which is unavailable or disabled in this browser.";
        return;
      }
      // The bundle has replaced the prerendered button with a working one.
      const run = find("button", HTMLButtonElement, experiment);
      if (document.activeElement === document.body) run.focus({ preventScroll: true });
      run.click();
    };
    button.addEventListener("click", start, { once: true });
  }
}
