// A browser's minimum font size enlarges the text, but not a length in rem.

import assert from "node:assert/strict";
import { test } from "node:test";

import { browserForTests } from "./pages.mjs";

const browser = browserForTests({ minimumFontSize: 16 });

const PATHS = ["/", "/lessons/the-paused-holder", "/challenges/get-past-the-fence", "/lab", "/lab#table", "/docs"];
/** Common widths, and those just above a breakpoint. */
const WIDTHS = [320, 360, 390, 577, 769, 961, 1024, 1249, 1366];

/** Runs in the page. Lists the top bars' controls that overlap, or that leave the window. */
function collisions() {
  const parts = ":is(a, button, select, .crumb b):not(.skip-link, [popover] *, dialog *)";
  const isShown = (element) => element.checkVisibility() && element.getBoundingClientRect().width > 1;
  // A control's content can overflow its box.
  const extent = (element) => {
    const boxes = [element.getBoundingClientRect()];
    const visit = (parent) => {
      if (getComputedStyle(parent).overflowX !== "visible") return;
      for (const child of parent.childNodes) {
        if (child instanceof Element && !isShown(child)) continue;
        const range = new Range();
        range.selectNode(child);
        boxes.push((child instanceof Element ? child : range).getBoundingClientRect());
        if (child instanceof HTMLElement) visit(child);
      }
    };
    visit(element);
    const edge = (pick, side) => pick(...boxes.filter((box) => box.width > 0).map((box) => box[side]));
    const name = element.textContent.trim() || element.ariaLabel;
    const [left, top] = ["left", "top"].map((side) => edge(Math.min, side));
    const [right, bottom] = ["right", "bottom"].map((side) => edge(Math.max, side));
    return { name, left, top, right, bottom };
  };
  const all = [...document.querySelectorAll(`:is(.site-header, .toolbar) ${parts}`)].filter(isShown).map(extent);
  const overlaps = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  return all.flatMap((own, index) => [
    ...(own.left < -1 || own.right > innerWidth + 1 || own.top < -1 ? [`${own.name} leaves the window`] : []),
    ...all.slice(index + 1).flatMap((other) => (overlaps(own, other) ? [`${own.name} covers ${other.name}`] : [])),
  ]);
}

test("with a minimum font size of 16, the controls in the top bars stay apart", () =>
  browser.visit({}, async (page) => {
    const problems = [];
    for (const path of PATHS) {
      await page.goto("about:blank");
      await page.goto(path);
      if (path !== "/docs") await page.locator("#shell").waitFor({ state: "detached" });
      await page.evaluate(() => document.fonts.ready);
      for (const width of WIDTHS) {
        await page.setViewportSize({ width, height: 700 });
        problems.push(...(await page.evaluate(collisions)).map((problem) => `${path} at ${width}: ${problem}`));
      }
    }
    assert.deepEqual(problems, []);
  }));
