// What a reader sees of a diagram's rows.

/**
 * The rows of the diagram in `scope` that have not scrolled out of view.
 * @param {import("playwright-core").Locator} scope
 */
export function visibleRows(scope) {
  return scope.getByRole("group", { name: "History" }).evaluate((history) => {
    const frame = history.getBoundingClientRect();
    const rows = [...history.querySelectorAll(".stage-event")].filter((row) => {
      const { top, bottom } = row.getBoundingClientRect();
      return top >= frame.top - 2 && bottom <= frame.bottom + 2;
    });
    return rows.map((row) => row.getAttribute("aria-label"));
  });
}

/**
 * Whether a click on the middle of `element` would reach it. Runs in the page.
 * @param {Element} element
 */
export function isUncovered(element) {
  const { left, top, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}
