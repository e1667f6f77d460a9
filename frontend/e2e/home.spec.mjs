// Tests the home page: its lesson list, and its fallback. running.spec.mjs has the running system.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, browserForTests } from "./pages.mjs";
import { HOLDER } from "./published.mjs";
import { RunningPage } from "./running-page.mjs";
import { editorOf } from "./sandbox-page.mjs";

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

test("Edit opens the function in the sandbox, where the search attacks it", () =>
  browser.visit({}, async (page) => {
    await new HomePage(page).open();
    await page.getByRole("region", { name: "Code" }).getByRole("link", { name: "Edit" }).click();
    await page.getByTestId("sandbox-verdict").getByText(/^A run with 1 fault breaks/).waitFor();
    assert.match(await editorOf(page).inputValue(), /async function adjust/);
  }));

test("the first lesson starts at its fix for a visitor who has lost the deposit, but not for one who watched", () =>
  browser.visit({}, async (page) => {
    const [home, lesson] = [new HomePage(page), new LessonPage(page)];
    const press = (name) => page.getByRole("button", { name, exact: true }).first().click();
    const loss = page.getByRole("region", { name: "Outcome" }).and(page.locator("[data-tone=harm]"));
    await new RunningPage(page).open("/#run=2.lock.100.-5.20.30.40.A.A.halt-A.B.expire.B.B.B.B.recover-A.A.end");
    await loss.waitFor();
    await lesson.open(HOLDER.slug);
    await page.getByRole("link", { name: "Go straight to the fix" }).waitFor();

    await home.open();
    await press("Pause a client");
    await page.getByText("Press Resume on A's card").waitFor();
    await press("Resume A");
    await loss.waitFor();
    await lesson.open(HOLDER.slug);
    await page.getByText("Start goes straight to the fix").waitFor();
    await lesson.next.click();
    await lesson.shows(HOLDER.step("repair"));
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
