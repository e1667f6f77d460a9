// The Copy buttons of code blocks. Uses event delegation, because lessons insert their text later.

import { find } from "./dom.js";

const STATUS_MS = 5000;

/**
 * Leaves out a snippet's faulty lines.
 * @param {Element} block
 */
function codeOf(block) {
  const nodes = [...find("code", HTMLElement, block).childNodes].filter((node) => node.nodeName !== "DEL");
  return nodes
    .map((node) => node.textContent)
    .join("")
    .trimEnd();
}

export function enableCopyButtons() {
  document.addEventListener("click", async ({ target }) => {
    const block = target instanceof Element && target.closest(".copying button")?.closest(".sql");
    if (!block) return;
    const status = find("[role=status]", HTMLElement, block);
    try {
      await navigator.clipboard.writeText(codeOf(block));
      status.textContent = "Copied";
    } catch {
      status.textContent = "Select and copy manually";
    }
    setTimeout(() => status.replaceChildren(), STATUS_MS);
  });
}
