// Loads the wasm bundle when a reader first runs an article's experiment.

import { prefetch } from "../prefetch.js";
import { find } from "./dom.js";

const APP_BUNDLE = "/app.js";

/**
 * Resolves once nothing inside the element is loading.
 * @param {Element} element
 * @returns {Promise<void>}
 */
function rendered(element) {
  return new Promise((resolve) => {
    const check = () => {
      if (element.querySelector("[aria-busy=true]")) return;
      observer.disconnect();
      resolve();
    };
    const observer = new MutationObserver(check);
    observer.observe(element, { childList: true, subtree: true });
    check();
  });
}

export function enableExperiments() {
  for (const experiment of document.querySelectorAll(".article .experiment")) {
    const button = find("button", HTMLButtonElement, experiment);
    const status = find(".experiment-run p", HTMLElement, experiment);
    status.role = "status";
    const start = async () => {
      button.ariaDisabled = "true";
      status.textContent = "Loading the lab…";
      try {
        await prefetch("/app.js /app.wasm /simulator.chunk");
        await import(APP_BUNDLE);
      } catch {
        status.textContent =
          typeof WebAssembly === "object"
            ? "The lab failed to load. Reload the page to try again."
            : "The lab needs WebAssembly, which is unavailable or disabled in this browser.";
        return;
      }
      await rendered(experiment);
      // The prerendered button is now a working one, or Try again if the download failed.
      const run = find("button", HTMLButtonElement, experiment);
      if (document.activeElement === document.body) run.focus({ preventScroll: true });
      run.click();
    };
    button.addEventListener("click", start, { once: true });
  }
}
