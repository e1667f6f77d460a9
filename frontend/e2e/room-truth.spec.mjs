// A device's role, the time and the current run all come from the room.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { until } from "../../worker/tests/support.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";
import { PHONE, PROJECTOR, button, choose, openRemote, present, sees, vote } from "./presenting.mjs";
import { STALE_WRITE } from "./published.mjs";

const browser = browserForTests({ optimizeWasm: true });

const ATTACK = [/^(Step|Resume) A/, "Pause A", "Step B", "Step B", "Step B", /^(Step|Resume) A/];
const QUESTION = "question: What stops a paused worker?\n- A longer lease\n- [x] A fencing token";

async function win(phone) {
  for (const name of ATTACK) await phone.getByRole("button", { name }).press("Enter");
  await sees(phone, "You broke it in 6 moves");
}

/** Runs in the page. */
function skewClock(ms) {
  const { now } = Date;
  Date.now = () => now() + ms;
}

for (const hours of [-3, 3]) {
  test(`a clock that is ${hours} hours off changes no timer`, () =>
    browser.visit(PROJECTOR, async (page, context) => {
      await context.addInitScript(skewClock, hours * 3_600_000);
      await present(page, "challenge: lose-an-update");
      await page
        .getByRole("timer")
        .getByText(/^4:5\d$/)
        .waitFor();
      const remote = await openRemote(page);
      await remote
        .getByRole("timer", { name: "Time since the start" })
        .getByText(/^0:(0[1-9]|[1-5]\d)$/)
        .waitFor();
    }));
}

test("a rehearsal's win does not count after a reset", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "challenge: lose-an-update");
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await win(phone);
      await sees(page, "1 of 1 have solved it");
      page.once("dialog", (dialog) => dialog.accept());
      await choose(page, "Reset room");
      await button(page, "Start").click();
      await sees(phone, "fewest possible");
      await phone.reload();
      // The room handles a phone's messages in order, so any old win arrives before this one.
      await phone.getByRole("button", { name: ATTACK[0] }).waitFor();
      await choose(phone, "Raise hand");
      await sees(page, "1 raised hand");
      await sees(page, "0 of 1 have solved it");
    });
  }),
);

test("after a handover, the projector still shows the totals, the challenge and the closing slide", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, `${QUESTION}\nchallenge: lose-an-update`);
    await browser.visit(PHONE, async (volunteer) => {
      await volunteer.goto(page.url());
      await vote(volunteer, "A fencing token");
      await choose(volunteer, "Raise hand");
      await button(volunteer, "Close").click();
      await page.getByTestId("room").getByText("1 raised hand").click();
      page.once("dialog", (dialog) => dialog.accept());
      await page.getByRole("button", { name: /^Hand over to/ }).click();
      await button(volunteer, "Close voting").click();
      await page.reload();
      await sees(page, "Voting is closed");
      const bar = await page.locator(".option").nth(1).locator(".vote-bar i").boundingBox();
      assert.ok(bar.width > PROJECTOR.viewport.width / 2, JSON.stringify(bar));

      for (const name of ["Show the answer", "Next"]) await button(volunteer, name).click();
      await page.getByRole("region", { name: "Scoreboard" }).waitFor();
      await button(volunteer, "Next move").click();
      await page
        .getByRole("button", { name: /^A to / })
        .first()
        .waitFor();
      await choose(volunteer, "End workshop");
      await sees(page, "Select Download notes on your device");
      await button(volunteer, "Download notes").waitFor();
    });
  }));

test("after a handover, a question draws no focus ring on the projector", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: the-paused-holder");
    await browser.visit(PROJECTOR, async (volunteer) => {
      await volunteer.goto(page.url());
      await button(volunteer, "Raise hand").click();
      await page.getByTestId("room").getByText("1 raised hand").click();
      page.once("dialog", (dialog) => dialog.accept());
      await page.getByRole("button", { name: /^Hand over to/ }).press("Enter");
      const lesson = new LessonPage(volunteer);
      await lesson.ready();
      await lesson.runTo(STALE_WRITE);
      await page.locator(".ballot[data-state=open]").waitFor();
      await button(volunteer, "Close voting").click();
      await sees(page, "Voting is closed");
      assert.equal(await page.locator("main :focus").count(), 0);
    });
  }),
);

test("the focus follows each screen that the presenter opens, so a screen reader announces it", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, `slide: Welcome\n${QUESTION}\nslide: Take a break\nlesson: the-paused-holder`);
    await browser.visit(PHONE, async (phone) => {
      const focused = () => phone.evaluate(() => document.querySelector("main :focus")?.textContent ?? "");
      const next = async (name, announced) => {
        await button(page, name).click();
        await until(async () => announced.test(await focused()), `the focus on ${announced}`);
      };
      await phone.goto(page.url());
      await sees(phone, "Welcome");
      await next("Next", /^What stops a paused worker\?/);
      await vote(phone, "A fencing token");
      await sees(page, "1 of 1 have voted");
      await next("Close voting", /^Voting is closed$/);
      await next("Show the answer", /^Correct$/);
      await next("Next", /^Take a break$/);
      await next("Next", /^The paused holder/);
      const lesson = new LessonPage(page);
      await lesson.run();
      await until(
        async () =>
          (await focused()) === (await new LessonPage(phone).heading()) &&
          !(await focused()).startsWith("The paused holder:"),
        "the focus on the step's heading",
      );
    });
  }),
);
