// The Copy buttons of code blocks. Uses event delegation, because lessons insert their text later.

import { find } from "./dom.js";

const STATUS_MS = 5000;

export function enableCopyButtons() {
  document.addEventListener("click", async ({ target }) => {
    const block = target instanceof Element && target.closest(".copying button")?.closest(".sql");
    if (!block) return;
    const status = find("[role=status]", HTMLElement, block);
    try {
      await navigator.clipboard.writeText(find("code", HTMLElement, block).textContent.trimEnd());
      status.textContent = "Copied";
    } catch {
      status.textContent = "Select and copy manually";
    }
    setTimeout(() => status.replaceChildren(), STATUS_MS);
  });
}
