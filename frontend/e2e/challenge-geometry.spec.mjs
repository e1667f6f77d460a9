// On small screens, a challenge's diagram, code and moves fit together, and nothing covers them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";
import { PREDICTED_WRITE } from "./published.mjs";

const browser = browserForTests({ optimizeWasm: true });
/** Of each topic, the challenge with the most code and moves. */
const SLUGS = ["reuse-a-token", "decide-twice"];
/** A phone, a laptop at 200% zoom, and 400% zoom, where only one thing fits at a time. */
const SCREENS = [
  { width: 390, height: 664, fitsTogether: true, slug: SLUGS[0] },
  { width: 640, height: 360, fitsTogether: true, slug: SLUGS[1] },
  { width: 320, height: 256, fitsTogether: false, slug: SLUGS[1] },
];

/** What is missing, covered or off screen. Runs in the page. */
async function flaws(fitsTogether) {
  // The page scrolls to a new hint two frames after it appears.
  for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const isHidden = (element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const points = [
      [left + 6, top + 3],
      [right - 6, bottom - 3],
    ];
    return points.some(([x, y]) => !element.contains(document.elementFromPoint(x, y)));
  };
  const found = [];
  const report = (problem, elements) => found.push(...elements.map((one) => `${problem}: ${one.textContent}`));
  const [moves, hints] = [
    all(".card-controls button, .held-controls[data-visible] [data-act]"),
    all(".report[data-tone=warning] p"),
  ];
  if (hints.length === 0) found.push("no hint is open");
  if (document.documentElement.scrollWidth > innerWidth) found.push("the page scrolls sideways");

  const unreachable = [...all(".code-card-lines [aria-current]"), ...moves, ...hints].filter((element) => {
    element.scrollIntoView({ block: "nearest" });
    return isHidden(element);
  });
  report("unreachable", unreachable);
  if (fitsTogether) {
    scrollTo(0, 0);
    document.getElementById("stage").scrollIntoView();
    report("not on the diagram's screen", [...all("#stage .stage-room"), ...moves].filter(isHidden));
  }
  return found;
}

/** Plays a shortest win by following the hints, then a losing run by always taking the first move. */
async function play(page, slug, check) {
  const coach = page.getByRole("region", { name: "Outcome" });
  const press = (name) => page.getByRole("button", { name }).press("Enter");
  const move = async (selector) => {
    const before = page.url();
    // In a narrow diagram, the clients share a card, whose menu has their moves.
    const shared = page.getByRole("button", { name: /^Actions for/ });
    if (await shared.isVisible()) await shared.press("Enter");
    const controls = page.locator(`:is(.control:not([aria-expanded]), .card-menu button)${selector}`);
    await controls.filter({ hasNotText: "Go back" }).first().press("Enter");
    await page.waitForURL((url) => url.href !== before);
  };
  await page.goto(`/challenges/${slug}`);
  await press("Hint");
  while (!(await page.getByText("You broke it").isVisible())) {
    await check();
    await press("Show next move");
    await coach.getByText("Next move: ").waitFor();
    await check();
    await move(".primary");
  }
  await press("Start over");
  while (!(await coach.getByText("Goal missed").isVisible())) {
    await move(":not([aria-disabled=true])");
    await check();
  }
  await press("Show next move");
  await coach.getByText("was a dead end").waitFor();
  await check();
}

for (const { fitsTogether, slug, ...viewport } of sweep(SCREENS)) {
  test(`a win and a dead end of ${slug} are playable at ${viewport.width}×${viewport.height}`, () =>
    browser.visit({ viewport, networkErrors: ["ERR_FAILED"] }, async (page) => {
      await page.route("**/api/**", (route) => route.abort());
      const found = [];
      const check = async () =>
        found.push(...(await page.evaluate(flaws, fitsTogether)).map((flaw) => `${page.url()}: ${flaw}`));
      await play(page, slug, check);
      assert.deepEqual(found, []);
    }));
}

test("on a laptop, a challenge's open listing and its choices are on screen", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    for (const slug of SLUGS) {
      await page.goto(`/challenges/${slug}`);
      await page.getByRole("region", { name: "Outcome" }).waitFor();
      const [panel, code, moves] = await Promise.all(
        [".challenge-panel", ".code-card", ".report"].map((part) => page.locator(part).boundingBox()),
      );
      assert.ok(code.y + code.height <= moves.y, `${slug}: the moves cover the code`);
      assert.ok(moves.y + moves.height <= panel.y + panel.height, `${slug}: a move is off screen`);
    }
  }));

test("at 320×256 a lesson's bars scroll away, and Next shows the new step", () =>
  browser.visit({ viewport: { width: 320, height: 256 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(PREDICTED_WRITE.previous);
    await lesson.ask();
    await page.waitForFunction(() => scrollY === 0);
    await lesson.prediction.evaluate((card) => card.scrollIntoView());
    const isLessonAt = (y) => Boolean(document.elementFromPoint(160, y).closest("main"));
    for (const y of [1, 254]) assert.ok(await page.evaluate(isLessonAt, y), `a bar is at ${y} px`);
    await lesson.answer(PREDICTED_WRITE.question.right);
  }));
