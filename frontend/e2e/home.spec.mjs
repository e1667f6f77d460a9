// The first page: a scene to break, and the course.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, browserForTests } from "./pages.mjs";

const browser = browserForTests();

test("the paused holder destroys B's work, and the fence saves it", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    assert.match(await home.play(), /B's \$20 is gone/);
    assert.match(await home.badge.innerText(), /LIVE/);
    await page.getByRole("button", { name: "Run again with fencing" }).click();
    assert.match(await home.play(), /Fenced/);
  }));

test("the story goes on by Enter alone", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    await page.getByRole("button", { name: /Pause A/ }).focus();
    for (const next of [/Let B take over/, /Resume A/, /Run again with fencing/, /Pause A/]) {
      await page.keyboard.press("Enter");
      const button = page.getByRole("button", { name: next });
      await button.and(page.locator(":focus")).waitFor();
    }
  }));

test("a page that is left alone asks the server for nothing", () =>
  browser.visit({ reducedMotion: "no-preference" }, async (page) => {
    const asked = [];
    page.on("request", (request) => {
      if (new URL(request.url()).pathname.startsWith("/api/")) asked.push(request.url());
    });
    const home = new HomePage(page);
    await home.open();
    assert.match(await home.badge.innerText(), /RECORDED/);
    // It has shown what it shows, and rests.
    await page.getByTestId("opening-stage").getByText("value 100").first().waitFor();
    await page.waitForTimeout(3_000);
    assert.deepEqual(asked, []);
    await home.pauseA();
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
  }));

test("the course leads to its lessons and keeps how far one got", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    await home.lesson("The paused holder").click();
    const lesson = new LessonPage(page);
    await lesson.ready();
    await lesson.run();
    await lesson.run();
    await page.getByRole("link", { name: "Fencepost" }).click();
    await page.getByText("step 2 of 5").waitFor();
  }));

test("without a server the same machines run in the page, and the badge says so", () =>
  browser.visit({ expectErrors: true }, async (page) => {
    await page.route("**/api/**", (route) => route.abort());
    const home = new HomePage(page);
    await home.open();
    assert.match(await home.play(), /B's \$20 is gone/);
    assert.match(await home.badge.innerText(), /SIMULATED/);
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.runToEnd();
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
  }));

test("an address that leads nowhere says so", () =>
  browser.visit({ expectErrors: true }, async (page) => {
    await page.goto("/lessons/99-nothing");
    await page.getByRole("heading", { name: /no lesson at this URL/ }).waitFor();
    await page.goto("/nowhere");
    await page.getByRole("heading", { name: /no page at this URL/ }).waitFor();
  }));
