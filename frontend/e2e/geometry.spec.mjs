// In the real fonts, every label of the most crowded diagrams is legible. A native test
// checks every lesson's diagram with estimated widths.
//
// FENCEPOST_LESSONS=slug,slug checks those lessons instead. FENCEPOST_SCREENSHOTS=folder saves a
// screenshot of every step, on a desktop and on a phone.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { flaws, smallText } from "./geometry.mjs";
import { LessonPage, browserForTests, openTab } from "./pages.mjs";

/** `textMin` is the smallest font size that the diagram may use, in CSS pixels. */
const SCREENS = [
  { name: "laptop", width: 1366, height: 680, textMin: 13, isSaved: true },
  { name: "phone", width: 390, height: 664, textMin: 12, isSaved: true },
  { name: "projector", width: 1280, height: 720, textMin: 18, isPresenting: true },
];
const DOCK_SCREENS = [
  { name: "laptop with the dock", width: 1280, height: 720, textMin: 13 },
  { name: "phone with the dock", width: 390, height: 844, textMin: 12 },
];
const SCREENSHOTS = process.env.FENCEPOST_SCREENSHOTS;
const browser = browserForTests({ screenshots: Boolean(SCREENSHOTS) });
/** So many lessons are played side by side: most of their time they wait for a lease to run out. */
const PAGES = 4;

/** A quorum, the most columns, and the longest labels. */
const CROWDED = ["redlock", "a-transfer-under-a-lease", "where-consensus-is-the-answer"];
const slugs = process.env.FENCEPOST_LESSONS?.split(",") ?? sweep(CROWDED);

/** Opens the given steps and checks each. Runs in the page, which saves thousands of round trips. */
async function flawsByStep(chapters, { steps, textMin, check, captions }) {
  const found = [];
  for (const step of steps) {
    if (!chapters[step]?.isConnected) throw new Error(`step ${step + 1} has no button`);
    chapters[step].click();
    // A diagram is laid out again once its size is known. Wait until that second frame is rendered.
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))));
    // A finished choice of repair shows code instead of a diagram.
    // repair.spec.mjs checks the run of an edited function, which comes from the search.
    if (document.querySelector("#stage.repaired, .repair-place")) continue;
    const all = [...check.flaws("#stage .stage-drawing"), ...check.smallText(textMin)];
    // A derived caption means that the page took the run for one that left its script.
    const caption = document.querySelector("#stage .stage-caption").textContent;
    if (captions.length > 0 && !captions.includes(caption)) all.push(`"${caption}" is not the lesson's caption`);
    found.push(...all.map((flaw) => `step ${step + 1}: ${flaw}`));
  }
  return found;
}

/** The flaws of each step that has been run, with its place. */
async function look(page, place, captions) {
  // This test blocks the API, and the notice about that takes a row that a live lesson has.
  await page.getByTestId("trouble").getByRole("button", { name: "Dismiss" }).click();
  const chapters = page.getByTestId("chapters").getByRole("button", { includeHidden: true });
  // The pages after the last step have no dock.
  await chapters.first().click();
  const titles = await chapters.evaluateAll((all) => all.map((chapter) => chapter.title));
  const steps = [...titles.keys()].filter((index) => titles[index] !== "Takeaways");
  const check = await page.evaluateHandle(`({ flaws: ${flaws}, smallText: ${smallText} })`);
  const found = [];
  const checkScreen = async ({ name, width, height, textMin, isSaved, isPresenting }) => {
    await page.setViewportSize({ width, height });
    await page.waitForFunction((width) => innerWidth === width, width);
    if (isPresenting) {
      await page.keyboard.press("p");
      await page.locator("[data-presents]").waitFor();
    }
    const saves = SCREENSHOTS && isSaved;
    for (const batch of saves ? steps.map((step) => [step]) : [steps]) {
      const all = await chapters.evaluateAll(flawsByStep, { steps: batch, textMin, check, captions });
      found.push(...all.map((flaw) => `${place}, ${name}, ${flaw}`));
      if (!saves) continue;
      await page.locator("#stage").scrollIntoViewIfNeeded();
      await page.screenshot({ path: `${SCREENSHOTS}/${place}-step-${batch[0] + 1}-${name}.png` });
    }
    if (isPresenting) await page.keyboard.press("p");
    // A finished choice of repair has no dock either.
    await chapters.first().click();
  };
  for (const screen of SCREENS) await checkScreen(screen);
  await openTab(page, "Transcript");
  for (const screen of DOCK_SCREENS) await checkScreen(screen);
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.locator(".dock").getByRole("button", { name: /^Close/ }).click();
  return found;
}

/** Both halves of a lesson, on the machines in the page. */
async function play(page, slug) {
  await page.route("**/api/**", (route) => route.abort());
  // A long step can take over 30 s while several pages share the CPU.
  page.setDefaultTimeout(120_000);
  const lesson = new LessonPage(page);
  await lesson.open(slug);
  const { focus, goals = [], then } = await (await page.request.get(`/lessons/${slug}.json`)).json();
  const captions = [...focus, ...goals].flatMap((step) => step.caption?.replaceAll("`", "") ?? []);
  const found = [];
  if (then) {
    await lesson.finishPartOne();
    found.push(...(await look(page, `${slug}-part-1`, captions)));
  }
  await lesson.runToEnd();
  return [...found, ...(await look(page, slug, captions))];
}

test("no label is too small, cut or covered, in any step of a crowded lesson", async () => {
  const queue = [...slugs];
  const found = [];
  const work = async () => {
    for (let slug = queue.shift(); slug !== undefined; slug = queue.shift()) {
      const visit = async (page) => found.push(...(await play(page, slug)));
      await browser.visit({ networkErrors: ["ERR_FAILED"] }, visit);
    }
  };
  await Promise.all(Array.from({ length: PAGES }, work));
  assert.deepEqual(found, []);
});
