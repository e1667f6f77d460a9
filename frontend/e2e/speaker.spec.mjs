// The speaker window, what-ifs, and the conventions of presentation software.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { OFFLINE } from "./errors.mjs";
import { assertAccessibleInBothThemes, browserForTests } from "./pages.mjs";
import {
  CLOSING,
  PHONE,
  PROJECTOR,
  button,
  choose,
  inView,
  openRemote,
  present,
  pressUntil,
  pressUntilCue,
  sees,
  startDemo,
  vote,
} from "./presenting.mjs";

const browser = browserForTests();
const HALF_SCREEN = { viewport: { width: 960, height: 950 } };
const heading = (page, name) => page.getByRole("heading", { name }).waitFor();
const cover = (page) => page.locator(".blank-screen");

async function openSpeakerWindow(page) {
  const [speaker] = await Promise.all([page.waitForEvent("popup"), page.keyboard.press("s")]);
  await sees(speaker, "The next press");
  return speaker;
}

test("either window of a talk takes the clicker and survives a reload, and the notes stay private", () =>
  browser.visit({ ...HALF_SCREEN, networkErrors: OFFLINE }, async (page, context) => {
    await startDemo(page);
    await button(page, "Open speaker window").waitFor();
    const speaker = await openSpeakerWindow(page);
    await speaker.keyboard.press("PageDown");
    await sees(page, "should make $115");
    await pressUntil(page, "Show of hands");
    await inView(speaker.locator(".correct-answer", { hasText: "It stores $95" }));
    await sees(speaker, "What-ifs wait");
    await sees(speaker.frameLocator("iframe"), "write $120");
    assert.equal(await speaker.getByRole("alert").count(), 0);
    await page.evaluate(() => Object.defineProperty(document, "hidden", { value: true }));
    await sees(speaker, "window is hidden");
    await assertAccessibleInBothThemes(speaker, "the speaker window");

    await speaker.reload();
    await page.reload();
    await sees(page, "Show of hands");
    await button(speaker, "Show the answer").click();
    await Promise.all([sees(page, "$95, should be $115"), sees(speaker, "Ask which client made a mistake")]);
    assert.doesNotMatch(await page.locator("body").innerText(), /made a mistake/);

    await context.setOffline(true);
    await button(speaker, "What if a watchdog renews the lease?").click();
    await heading(page, "What if a watchdog renews the lease?");
    await Promise.all([sees(page, "watchdog: true"), sees(page, "the lease expires anyway")]);
    await sees(speaker.frameLocator("iframe"), "the lease expires anyway");
    await sees(speaker, "returns to the talk");
    await speaker.keyboard.press("Space");
    await sees(page, "$95, should be $115");
    await speaker.getByRole("button", { name: /^The coordinator crashes/ }).click();
    await sees(speaker, "A fence protects one store");
    await speaker.keyboard.press("PageUp");
    await sees(speaker, "Screen 4 of");
    await speaker.keyboard.press("PageUp");
    await sees(speaker, "Screen 3 of");
    await page.goto("about:blank");
    await sees(speaker, "window is not responding");
  }));

test("the audience's window keeps its layout from 800 px, and scales its text", () =>
  browser.visit(PROJECTOR, async (page) => {
    await page.goto("/room/demo");
    await pressUntil(page, "A has read $100");
    for (const [width, height, captionPx] of [
      [1920, 1080, 33],
      [960, 950, 20],
      [800, 600, 14],
      [1280, 720, 22],
    ]) {
      await page.setViewportSize({ width, height });
      await page.waitForFunction(
        (px) => Math.round(parseFloat(getComputedStyle(document.querySelector(".stage-caption")).fontSize)) === px,
        captionPx,
      );
      for (const part of [".presented", ".stage-drawing", ".stage-caption", ".code-card"])
        await inView(page.locator(part));
      assert.equal(await page.locator(".prose").isVisible(), false);
    }
  }));

test("B and the period blank the screen, which stays awake and ignores a parked pointer", () =>
  browser.visit(PROJECTOR, async (page) => {
    await page.addInitScript(() => {
      window.nLocks = 0;
      // As in WebKit, a request needs a user gesture.
      let hasGesture = false;
      addEventListener("keydown", () => (hasGesture = true), { capture: true });
      navigator.wakeLock.request = async () => {
        if (!hasGesture) throw new DOMException("No gesture", "NotAllowedError");
        window.nLocks += 1;
        return { release: () => (window.nLocks -= 1) };
      };
    });
    await page.goto("/room/demo");
    await pressUntil(page, "A has read $100");
    const row = page.locator("button.stage-event").first();
    await row.hover();
    const speaker = await openSpeakerWindow(page);
    assert.equal(await row.evaluate((it) => getComputedStyle(it).backgroundColor), "rgba(0, 0, 0, 0)");
    for (const [focused, hide, show] of [
      [page, "b", "."],
      [page, ".", "PageDown"],
      [speaker, ".", "PageDown"],
      [page, "b", "Escape"],
    ]) {
      await focused.keyboard.press(hide);
      await Promise.all([cover(page).waitFor(), sees(speaker, "which is black now")]);
      await focused.keyboard.press(show);
      await Promise.all([cover(page).waitFor({ state: "detached" }), sees(speaker, "plays “B deposits")]);
    }
    await page.waitForFunction(() => window.nLocks === 1);
    await page.keyboard.press("Escape");
    await page.waitForFunction(() => window.nLocks === 0);

    await page.goto("/lessons/the-lease");
    await page.getByTestId("next").waitFor();
    await page.keyboard.press("p");
    await page.keyboard.press(".");
    await cover(page).waitFor();
  }));

test("a room keeps a chosen mistake on screen, shows a what-if on phones, and lowers a hand", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: the-coordinator-dies-short");
    const speaker = await openSpeakerWindow(page);
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await pressUntilCue(page, speaker, "closes voting");
      await vote(phone, /She pays/);
      await sees(speaker, "1 of 1 have voted");
      await pressUntilCue(page, speaker, "Why she can't guess");
      await Promise.all([sees(page, "She pays"), sees(phone, "her $30 would vanish")]);

      await button(speaker, "What if Alice gives up after a timeout?").waitFor();
      assert.doesNotMatch(await speaker.locator(".what-ifs").innerText(), /standby/, "it answers the next vote");
      await choose(page, "What if it crashes before it decides?");
      await sees(speaker, "Alice sees the same silence");
      await page.reload();
      for (const screen of [page, phone]) await sees(screen, "finds no decision, and aborts");
      await page.keyboard.press("PageUp");
      for (const screen of [page, phone]) await sees(screen, "her $30 stays reserved");

      await button(phone, "Raise hand").click();
      const asked = speaker.waitForEvent("dialog").then((dialog) => dialog.dismiss());
      await Promise.all([asked, speaker.getByRole("button", { name: /^Hand over/ }).click()]);
      await speaker.getByRole("button", { name: /^Lower / }).click();
      await button(phone, "Raise hand").waitFor();
    });
    await choose(page, "End workshop");
    await sees(page, CLOSING);
    await page.route("**/lessons/*-short.json*", (route) => route.fulfill({ json: {} }), { times: 1 });
    await page.reload();
    await sees(page, "The what-ifs did not load");
    await button(page, "Try again").click();
    await choose(page, "What if Alice votes no?");
    await sees(page, "No money moves");
  }));

test("Space returns from a what-if that was chosen by keyboard, in either window", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    const question = "What if the TTL is much longer?";
    await startDemo(page);
    await pressUntil(page, "$95, should be $115");
    const returnsWithSpace = async (window) => {
      await button(window, question).press("Enter");
      // Until the replay has its result, a press only skips the animation.
      await heading(page, `${question} ✕ Fails`);
      await window.locator("main:focus").waitFor();
      await window.keyboard.press("Space");
      await page.getByRole("heading", { name: question }).waitFor({ state: "detached" });
    };
    await page.getByTestId("room").press("Enter");
    await returnsWithSpace(page);
    await returnsWithSpace(await openSpeakerWindow(page));
  }),
);

test("a press during a challenge's last animation finishes it", WEEKLY, () =>
  browser.visit({ ...PROJECTOR, reducedMotion: "no-preference" }, async (page) => {
    await present(page, "challenge: lose-an-update");
    await sees(page.getByRole("timer"), /\d:\d\d/);
    await pressUntilCue(page, await openRemote(page), "attacks a wrong fix");
    for (const after of ["Check a fix", "Next stop"]) {
      await page.keyboard.press("PageDown");
      await button(page, "Skip to the result").click();
      await button(page, after).waitFor();
    }
  }),
);

test("a released talk continues at its question, and answers a what-if from its closing slide", () =>
  browser.visit(PROJECTOR, async (page) => {
    const saved = JSON.parse(readFileSync(new URL("../src/room/talk/stored.json", import.meta.url), "utf8"));
    // This server doesn't have the fixture's labs.
    for (const bookmark of saved.record.navigation.bookmarks) bookmark.lab = null;
    await page.addInitScript((talk) => sessionStorage.setItem("fencepost.talk.demo", JSON.stringify(talk)), saved);
    await page.goto("/room/demo");
    await sees(page, "What should she do?");
    await page.keyboard.press("p");
    await pressUntil(page, CLOSING);
    await choose(page, "What if Alice gives up after a timeout?");
    await sees(page, "The bank has created $30");
    await page.keyboard.press("PageDown");
    await heading(page, CLOSING);
  }));
