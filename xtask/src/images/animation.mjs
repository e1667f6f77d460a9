// Records the README's animation: the home page's running system, on Durable Objects.

import sharp from "sharp";

import { RunningPage, THREE_FAULTS } from "../../../frontend/e2e/running-page.mjs";

/**
 * @import { Page } from "playwright-core"
 * @typedef {{ image: Buffer, delayMs: number }} Frame
 */

const MOVE_MS = 300;
const READ_MS = 2200;
const DURATION_MAX_MS = 30_000;
const BYTES_MAX = 1_500_000;

/** Playwright otherwise scrolls the page when it retries a button that is not ready yet. */
const IN_PLACE = /** @type {const} */ ({ scroll: "none" });

/** A screenshot has no pointer, so a ring shows what is about to be pressed. */
const STYLES = ".running button:hover { outline: 4px solid var(--amber); outline-offset: 2px; }";

/** @param {Page} page */
export async function recordAnimation(page) {
  await page.setViewportSize({ width: 1280, height: 690 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  const system = new RunningPage(page);
  await system.open();
  await page.addStyleTag({ content: STYLES });
  /** @type {Frame[]} */
  const frames = [];
  /** @param {number} delayMs */
  const capture = async (delayMs) => {
    if (await page.evaluate("scrollY")) throw new Error(`The page has scrolled before frame ${frames.length + 1}.`);
    frames.push({ image: await page.screenshot(), delayMs });
  };
  for (const [name, result] of THREE_FAULTS) {
    const button = page.getByRole("button", { name, exact: true }).first();
    await button.hover(IN_PLACE);
    await capture(READ_MS);
    let url = page.url();
    await button.click(IN_PLACE);
    await page.mouse.move(0, 0);
    // Each move changes the record in the URL, and gets one frame.
    while (!(await system.report.getByText(result).isVisible())) {
      const moved = page.waitForURL(({ href }) => href !== url);
      await Promise.any([moved, system.says(result)]);
      url = page.url();
      await capture(MOVE_MS);
    }
  }
  await capture(READ_MS);
  const durationMs = frames.reduce((sum, { delayMs }) => sum + delayMs, 0);
  if (durationMs >= DURATION_MAX_MS) {
    throw new Error(`The animation takes ${durationMs} ms, and must take less than ${DURATION_MAX_MS}.`);
  }
  const images = frames.map(({ image }) => image);
  const gif = await sharp(images, { join: { animated: true } })
    .gif({ delay: frames.map(({ delayMs }) => delayMs), loop: 0, colors: 128, dither: 0 })
    .toBuffer();
  if (gif.length > BYTES_MAX) throw new Error(`The animation has ${gif.length} bytes, and the limit is ${BYTES_MAX}.`);
  return gif;
}
