// The tracks: their lists, their numbering, and Continue.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessibleInBothThemes, baseURL, browserForTests } from "./pages.mjs";
import { button, createRoom, sees } from "./presenting.mjs";
import { seed } from "./progress.mjs";
import { publishedLesson } from "./published.mjs";

const browser = browserForTests();

const COURSE = await (await fetch(`${baseURL}/lessons/index.json`)).json();
const PATH = COURSE.filter((entry) => entry.in_an_hour).map((entry) => entry.slug);
const STORE = ["the-fence", "somebody-elses-store", "a-file-in-a-bucket"];

const target = (scope, name) => scope.getByRole("link", { name, exact: true }).getAttribute("href");

async function finish(page, slug) {
  const lesson = new LessonPage(page);
  await lesson.openAt((await publishedLesson(slug)).last);
  await lesson.runToEnd();
  await page.locator(".debrief .next-lesson").waitFor();
  return lesson;
}

test("the home page, the header and the results continue a started track", () =>
  browser.visit({}, async (page) => {
    await seed(page, [...PATH, STORE[0]], { "last-lesson": STORE[0] });
    await page.goto("/progress");
    assert.equal(await target(page, "Start the next lesson"), `/lessons/${STORE[1]}`);
    await page.getByRole("link", { name: "All tracks" }).click();
    assert.equal(await target(page.getByRole("region", { name: "Your lock" }), "Start this track"), "/lessons/redlock");
    assert.equal(await target(page, "Continue"), `/lessons/${STORE[1]}`);
    assert.equal(await page.locator("main [data-lesson]").count(), COURSE.length);
    await assertAccessibleInBothThemes(page, "the tracks");
    await page.getByRole("link", { name: "Continue this track" }).click();
    await sees(page, "Your store · 2 of 3");
  }));

test("Continue follows a track, whose end offers an unfinished one", WEEKLY, () =>
  browser.visit({}, async (page) => {
    await seed(page, [...PATH, STORE[0]]);
    const lesson = await finish(page, STORE[1]);
    await lesson.next.click();
    await page.waitForURL(`/lessons/${STORE[2]}`);
    await finish(page, STORE[2]);
    await sees(page, "You finished the track");
    await assertAccessibleInBothThemes(page, "the end of a track");
    await lesson.next.click();
    await page.waitForURL("/lessons/what-is-a-durable-object");
    await page.goto("/glossary");
    assert.equal(await target(page, "Continue"), "/lessons/what-is-a-durable-object");
  }),
);

test("a track with a skipped lesson is not finished", () =>
  browser.visit({}, async (page) => {
    const lesson = await finish(page, STORE[2]);
    await sees(page, "End of the track");
    await lesson.next.click();
    await page.waitForURL(`/lessons/${STORE[0]}`);
  }));

test("a room lists the lessons by track, including the appendix", () =>
  browser.visit({}, async (page) => {
    await createRoom(page);
    await page.getByRole("heading", { name: /^Appendix/ }).waitFor();
    await button(page, "Fencing a coordinator: epochs").click();
    await sees(page.locator(".introduction"), /^Fencing a coordinator$/);
  }));

test("the right fix replaces the failed run with its code, and runs from there", () =>
  browser.visit({}, async (page) => {
    const [lesson, repair] = [new LessonPage(page), (await publishedLesson("redlock")).step("repair")];
    await lesson.openAt(repair);
    await lesson.answer(repair.question.right);
    const figure = page.getByRole("region", { name: "The fix" });
    await sees(figure, "if the version");
    assert.equal(await page.getByText("B's $20 is lost").filter({ visible: true }).count(), 0);
    await assertAccessibleInBothThemes(page, "a fix");
    await button(page, "Replay with the check").click();
    await sees(page, "A rereads, and stores $115");
  }));
