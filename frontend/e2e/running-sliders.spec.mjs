// The running system's sliders. The native oracle checks the outcomes across their ranges.

import assert from "node:assert/strict";
import { test } from "node:test";

import { watchLabs } from "./faults.mjs";
import { browserForTests } from "./pages.mjs";
import { PHONE, RunningPage } from "./running-page.mjs";

const browser = browserForTests();
const LOST_UPDATE = "2.lock.100.-5.20.30.40.A.A.halt-A.B.expire.B.B.B.B.recover-A.A.end";
const LOST = "B's $20 is lost: $95 instead of $115";

const pauseSlider = (page) => page.getByRole("slider", { name: "Holder pauses for" });

test("each position of a slider is simulated in the next frame, and Run repeats the last one live", () =>
  browser.visit({}, async (page) => {
    const [system, labs, pause] = [new RunningPage(page), watchLabs(page), pauseSlider(page)];
    await system.open(`/#run=${LOST_UPDATE}`);
    for (const seconds of [31, 10, 29]) {
      const drawn = await pause.evaluate(async (input, value) => {
        input.value = value;
        input.dispatchEvent(new Event("input", { bubbles: true }));
        await new Promise(requestAnimationFrame);
        return document.querySelector("#stage .stage-room").textContent;
      }, seconds);
      assert.ok(drawn.includes(`resumes after ${seconds} s`), drawn);
    }
    await system.says("29 s pause ended within the 30 s TTL");
    await page.getByRole("slider", { name: "Lock TTL" }).press("ArrowLeft");
    await system.says(LOST);
    assert.match(await system.badge.innerText(), /SIMULATED/);
    assert.deepEqual(labs, []);
    const [acquire] = await Promise.all([page.waitForRequest("**/acquire"), system.button("Run").click()]);
    assert.equal(acquire.postDataJSON().ttl_ms, 29_000);
    await system.says(LOST);
    assert.match(await system.badge.innerText(), /LIVE/);
  }));

test("a vertical swipe on a slider only scrolls, and Undo takes back a tap or a whole drag", () =>
  browser.visit(PHONE, async (page, context) => {
    const system = new RunningPage(page);
    await system.open(`/lab#run=${LOST_UPDATE}`);
    await system.says(LOST);
    const pause = pauseSlider(page);
    const input = await context.newCDPSession(page);
    const touch = (type, ...touchPoints) => input.send("Input.dispatchTouchEvent", { type, touchPoints });
    /** Touches the track to the left of the thumb, and moves by each offset. */
    const swipe = async (offsets) => {
      await pause.scrollIntoViewIfNeeded();
      const track = await pause.boundingBox();
      const [x, y] = [track.x + track.width / 10, track.y + track.height / 2];
      await touch("touchStart", { x, y });
      for (const [dx, dy] of offsets) await touch("touchMove", { x: x + dx, y: y + dy });
      await touch("touchEnd");
      return track;
    };
    const assertUnchanged = async () => {
      await system.says(LOST);
      assert.equal(await pause.inputValue(), "40");
      assert.ok(await page.getByRole("button", { name: "Undo" }).isDisabled());
    };
    const distances = [20, 40, 60, 80, 100, 120];

    for (const [offsets, isExpected] of [
      [[], (seconds) => seconds < 30],
      [distances.map((dx) => [dx, 0]), (seconds) => seconds > 40],
    ]) {
      await swipe(offsets);
      assert.ok(isExpected(Number(await pause.inputValue())));
      await system.button("Undo").click();
      await assertUnchanged();
    }

    const { y } = await swipe(distances.map((dy) => [0, dy]));
    const hasScrolled = ([element, top]) => element.getBoundingClientRect().y > top;
    await page.waitForFunction(hasScrolled, [await pause.elementHandle(), y]);
    await assertUnchanged();
  }));

test("the sandbox's slider stays in place while its result appears", () =>
  browser.visit({}, async (page) => {
    await page.goto("/lab#table");
    const slider = page.getByRole("slider", { name: "Lock TTL" });
    await slider.focus();
    await page.evaluate(() => document.fonts.ready);
    const before = await slider.boundingBox();
    await slider.press("ArrowLeft");
    await page.getByRole("link", { name: "these bounds" }).waitFor();
    assert.deepEqual(await slider.boundingBox(), before);
  }));
