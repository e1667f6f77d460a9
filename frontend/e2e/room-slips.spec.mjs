// A presenter's slips cost nothing, and phones keep up with the projector.

import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { browserForTests } from "./pages.mjs";
import { PHONE, PROJECTOR, button, inView, openRemote, present, pressUntilCue, sees, vote } from "./presenting.mjs";
import { STALE_WRITE } from "./published.mjs";

const browser = browserForTests();

/** Presses Next, and again as soon as the page shows that voting has opened or closed. */
const doublePress = (page) =>
  page.evaluate(async () => {
    const press = () => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown", bubbles: true }));
    const isOpen = () => document.querySelector(".ballot[data-state=open]") !== null;
    const wasOpen = isOpen();
    press();
    while (isOpen() === wasOpen) await new Promise(requestAnimationFrame);
    press();
  });

/** A page whose timers have stopped can reach the end of an animation only by skipping. */
const stopTimers = async (page) => page.clock.pauseAt(await page.evaluate(() => Date.now() + 5_000));

test("a double press neither closes a vote nor reveals it, and Back after a reveal starts a new round", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    const question = "question: Which?\n- A lease\n- [x] A token\nnotes: Ask for a defense.";
    await present(page, `slide: Hello\n${question}\nlesson: The paused holder (short version)`);
    const remote = await openRemote(page);
    await sees(remote, "opens “Which?”");
    await doublePress(page);
    await Promise.all([sees(remote, "Ask for a defense."), button(remote, "Close voting").waitFor()]);
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      for (const [answer, following] of [
        [/A token/, "opens “The paused"],
        [STALE_WRITE.question.right, "opens a vote on “Choose"],
      ]) {
        await pressUntilCue(page, remote, "closes voting");
        await vote(phone, answer);
        await sees(page, "1 of 1 have voted");
        await doublePress(page);
        await button(remote, "Show the answer").click();
        await sees(phone, /^Correct$/);
        await page.reload();
        await page.getByRole("img", { name: "Correct answer:" }).waitFor();

        await page.keyboard.press("PageUp");
        await Promise.all([sees(phone, "Voting is open"), sees(page, "0 of 1 have voted")]);
        for (const screen of [page, phone])
          await screen
            .getByText(/is lost/)
            .first()
            .waitFor({ state: "hidden" });
        await sees(remote, "closes voting");
        await pressUntilCue(page, remote, following);
      }
    });
  }),
);

test("a phone does not replay the steps that the projector fast-forwards through", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: lost-replies-short");
    const remote = await openRemote(page);
    await pressUntilCue(page, remote, "starts the story again");
    await browser.visit({ ...PHONE, reducedMotion: "no-preference" }, async (phone) => {
      await phone.clock.install();
      await phone.goto(page.url());
      await sees(phone, "The fix: an idempotency key");
      await stopTimers(phone);
      await page.keyboard.press("PageDown");
      await sees(phone, "The job runs again");
      await phone.locator("#stage [aria-label*='key refund-7']").first().waitFor({ state: "attached" });
    });
  }),
);

test("a phone skips the animation that the presenter skips", () =>
  browser.visit({ ...PROJECTOR, reducedMotion: "no-preference" }, async (page) => {
    await page.clock.install();
    await present(page, "lesson: the-paused-holder-short");
    await browser.visit({ ...PHONE, reducedMotion: "no-preference" }, async (phone) => {
      await phone.clock.install();
      await phone.goto(page.url());
      await phone.locator(".badge[data-state=live]").waitFor({ state: "attached" });
      await Promise.all([page, phone].map(stopTimers));
      await page.keyboard.press("PageDown");
      await sees(phone, "Step 1 of");
      await page.locator("[data-testid=next][data-walking]:not([data-running])").waitFor();
      await page.keyboard.press("PageDown");
      await page.clock.resume();
      await phone.locator("#stage [aria-label*='$100']").first().waitFor({ state: "attached" });
    });
  }));

test("a phone follows the projector's page, also when it joins late", () =>
  browser.visit(PROJECTOR, async (page) => {
    const lines = Array.from({ length: 60 }, (_, n) => `| Line ${n + 1}`).join("\n");
    await present(page, `slide: Agenda\n${lines}`);
    const turnTo = async (number, key) => {
      await page.keyboard.press(key);
      await sees(page, `Page ${number} of`);
      return page.evaluate(() => {
        const { top } = document.querySelector("main").getBoundingClientRect();
        const all = [...document.querySelectorAll(".slide-lines span")];
        return all.find((line) => line.getBoundingClientRect().top > top).textContent.trim();
      });
    };
    await sees(page, "Page 1 of");
    for (const number of [2, 3]) await turnTo(number, "PageDown");
    const line = await turnTo(4, "PageDown");
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await inView(phone.getByText(line, { exact: true }));
      for (const number of [3, 2, 1]) await inView(phone.getByText(await turnTo(number, "PageUp"), { exact: true }));
    });
  }));

test("a slow download for the previous stop does not blank the remote", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: the-fence\nlesson: lost-replies");
    await sees(page, "The fence");
    const remote = await page.context().newPage();
    const held = Promise.withResolvers();
    await remote.route("**/lessons/the-fence.json", (route) => held.promise.then(() => route.continue()));
    const [request] = await Promise.all([remote.waitForRequest(/the-fence\.json/), remote.goto(`${page.url()}/lead`)]);
    await remote.getByRole("button", { name: /Lost responses/ }).click();
    await remote.getByRole("heading", { name: "Introduction" }).waitFor();
    held.resolve();
    await (await request.response()).finished();
    await button(remote, "Watch a lost response").click();
    await remote.getByTestId("script").getByRole("heading").filter({ hasNotText: "Introduction" }).waitFor();
  }));

test("a client that is waiting when the presenter reloads still gets its response", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: two-accounts-one-decision-short");
    const remote = await openRemote(page);
    await pressUntilCue(page, remote, "closes voting");
    await page.reload();
    await pressUntilCue(page, remote, "announce the decision");
    await page.locator("#stage [aria-label*='to App: committed']").waitFor();
  }),
);
