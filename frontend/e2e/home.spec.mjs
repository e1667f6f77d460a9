// Tests the home page: its lesson list, and its fallback. running.spec.mjs has the running system.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, browserForTests } from "./pages.mjs";
import { HOLDER } from "./published.mjs";

const browser = browserForTests();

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
    await page.locator("#course").getByText(`step 2 of ${HOLDER.first.total}`).waitFor();
    assert.equal(await page.locator("#course").getByRole("link", { name: "Challenge:" }).count(), 1);
  }));

test("without a server the same machines run in the page, and the badge says so", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    await page.route("**/api/**", (route) => route.abort());
    const home = new HomePage(page);
    await home.open();
    await home.pauseA();
    await page.getByRole("heading", { name: "B has finished a deposit" }).waitFor();
    assert.match(await home.badge.innerText(), /SIMULATED/);
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
  }));

test("an address that leads nowhere says so", () =>
  browser.visit({ networkErrors: [404] }, async (page) => {
    await page.goto("/lessons/99-nothing");
    await page.getByRole("heading", { name: /no lesson at this URL/ }).waitFor();
    await page.goto("/nowhere");
    await page.getByRole("heading", { name: /no page at this URL/ }).waitFor();
  }));
