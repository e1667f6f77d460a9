// Tests the home page: its two demos and the lesson list.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER } from "./published.mjs";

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

test("fencing that is turned on while the lab is being set up takes effect", () =>
  browser.visit({}, async (page) => {
    const home = new HomePage(page);
    await home.open();
    await page.route("**/renew", async (route) => {
      await page.getByRole("button", { name: "On", exact: true }).click();
      await route.continue();
    });
    assert.match(await home.play(), /Fenced/);
  }));

test("a failed write is reported as an unknown outcome, whichever client sent it", () =>
  browser.visit({ networkErrors: [400] }, async (page) => {
    const home = new HomePage(page);
    const failNextWrite = () => page.route("**/write", (route) => route.fulfill({ status: 400 }), { times: 1 });
    const resume = page.getByRole("button", { name: /Resume A/, disabled: false });
    await home.open();
    await home.pauseA();
    await home.letBIn();
    await resume.waitFor();
    await failNextWrite();
    await home.wakeA();
    await home.verdict.getByText("its outcome is unknown").waitFor();

    await page.getByRole("button", { name: "Run again" }).click();
    await home.pauseA();
    await page.getByRole("button", { name: /Let B take over/, disabled: false }).waitFor();
    await failNextWrite();
    await home.letBIn();
    await home.verdict.getByText("its outcome is unknown").waitFor();
    assert.equal(await resume.count(), 0);
  }));

for (const mode of ["LIVE", "SIMULATED"]) {
  test(`a crashed coordinator leaves money in doubt until it restarts (${mode})`, () =>
    browser.visit({ networkErrors: mode === "LIVE" ? [] : ["ERR_FAILED"] }, async (page) => {
      let apiRequests = 0;
      await page.route("**/api/**", (route) => {
        apiRequests += 1;
        return mode === "LIVE" ? route.continue() : route.abort();
      });
      const home = new HomePage(page);
      await home.open();
      await page.getByRole("radio", { name: "Crash a coordinator" }).check();
      await page.getByRole("button", { name: /Crash the coordinator/ }).focus();
      await home.badge.getByText("RECORDED").waitFor();
      assert.equal(apiRequests, 0, "no lab exists before the first step");
      for (const [result, next] of [
        ["$30 is in doubt", /Try to spend/],
        ["Alice can't spend her own money", /Restart the coordinator/],
        ["Alice has $70 and Bob has $130", /Run again/],
      ]) {
        await page.keyboard.press("Enter");
        await home.verdict.getByText(result).waitFor();
        await page.getByRole("button", { name: next }).and(page.locator(":focus")).waitFor();
      }
      await home.badge.getByText(mode).waitFor();
      if (mode === "LIVE") await assertAccessible(page, "the transfer demo");
    }));
}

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
    await page.clock.install();
    const home = new HomePage(page);
    await home.open();
    assert.match(await home.badge.innerText(), /RECORDED/);
    // It has shown what it shows, and rests.
    await page.getByTestId("opening-stage").getByText("write $100").first().waitFor();
    await page.clock.runFor(10_000);
    // Requests are reported in order, so any that a timer sent has been reported before this one.
    await page.evaluate(() => fetch("/glossary.json").then((response) => response.text()));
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
    await page.locator("#course").getByText(`step 2 of ${HOLDER.first.total}`).waitFor();
  }));

test("without a server the same machines run in the page, and the badge says so", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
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
  browser.visit({ networkErrors: [404] }, async (page) => {
    await page.goto("/lessons/99-nothing");
    await page.getByRole("heading", { name: /no lesson at this URL/ }).waitFor();
    await page.goto("/nowhere");
    await page.getByRole("heading", { name: /no page at this URL/ }).waitFor();
  }));
