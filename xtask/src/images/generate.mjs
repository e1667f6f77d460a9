// Writes the link previews and the README's animation: node generate.mjs [NAME...]
//
// A name is the slug of a lesson or challenge, or `readme`. FENCEPOST_URL is the site, and CHROMIUM the browser.

import { copyFileSync, globSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";

import { chromium } from "playwright-core";

import { recordAnimation } from "./animation.mjs";
import { challengePreview, lessonPreview } from "./preview.mjs";

/** @typedef {{ name: string, file: string, draw: (page: import("playwright-core").Page) => Promise<Buffer> }} Image */

const ROOT = join(import.meta.dirname, "../../..");
/** Pages without a diagram of their own use this lesson's. */
const DEFAULT_LESSON = "the-paused-holder";

/**
 * @param {"lessons" | "challenges"} section
 * @param {string} sources the folder that has one entry for each page
 * @param {typeof lessonPreview} draw
 * @returns {Image[]}
 */
function previews(section, sources, draw) {
  return globSync("*", { cwd: join(ROOT, sources) }).map((source) => {
    const name = basename(source, extname(source));
    return { name, file: `assets/pictures/${section}/${name}.png`, draw: (page) => draw(page, name) };
  });
}

const images = [
  ...previews("lessons", "lessons/course", lessonPreview),
  ...previews("challenges", "lessons/challenges", challengePreview),
  { name: "readme", file: ".github/demo.gif", draw: recordAnimation },
];

const names = process.argv.slice(2);
const unknown = names.find((name) => !images.some((image) => image.name === name));
if (unknown) {
  console.error(`Unknown image "${unknown}". Use the slug of a lesson or challenge, or "readme".`);
  process.exit(1);
}

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });
for (const { name, file, draw } of images.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const page = await browser.newPage({
    baseURL: process.env.FENCEPOST_URL,
    viewport: { width: 1280, height: 800 },
    colorScheme: "light",
    serviceWorkers: "block",
    // The images add their own styles.
    bypassCSP: true,
  });
  page.setDefaultTimeout(120_000);
  const bytes = await draw(page);
  await page.close();
  mkdirSync(dirname(join(ROOT, file)), { recursive: true });
  writeFileSync(join(ROOT, file), bytes);
  if (name === DEFAULT_LESSON) copyFileSync(join(ROOT, file), join(ROOT, "assets/pictures/lesson.png"));
  console.log(`${file}: ${Math.round(bytes.length / 1000)} kB`);
}
await browser.close();
