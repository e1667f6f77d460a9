// Tests how a lesson shares a small screen between its text, diagram and menus.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, browserForTests } from "./pages.mjs";

const browser = browserForTests();

/** Waits until every node of the diagram is on screen and uncovered. */
const diagramIsVisible = (page) =>
  page.waitForFunction(() => {
    const nodes = [...document.querySelectorAll("#stage .node .hit")];
    const isInDiagram = (x, y) => document.elementFromPoint(x, y)?.closest(".stage-drawing");
    const boxes = nodes.map((node) => node.getBoundingClientRect());
    return (
      boxes.length > 0 && boxes.every((box) => isInDiagram(box.left, box.top) && isInDiagram(box.right, box.bottom))
    );
  });

test("questions and menus leave the diagram visible, and the debrief has the full reading width", () =>
  // The simulator skips the wait for the lease to expire. Its blocked requests are logged as errors.
  browser.visit({ expectErrors: true }, async (page) => {
    await page.route("**/api/**", (route) => route.abort());
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    for (let step = 1; step <= 3; step += 1) await lesson.run();
    await lesson.ask();
    for (const viewport of [
      { width: 390, height: 664 },
      { width: 1280, height: 720 },
    ]) {
      await page.setViewportSize(viewport);
      await diagramIsVisible(page);
      assert.equal(await page.evaluate(() => document.documentElement.scrollHeight), viewport.height);
      await page.getByRole("button", { name: /^resource ledger/ }).click();
      await page.getByTestId("menu").getByRole("button", { name: "No check", pressed: true }).waitFor();
      await diagramIsVisible(page);
      await page.keyboard.press("Escape");
    }
    await lesson.runToEnd();
    assert.ok((await lesson.debrief.boundingBox()).width >= 700);
    await page.waitForFunction(() => document.getElementById("main").scrollTop === 0);
  }));
