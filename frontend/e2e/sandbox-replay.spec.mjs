// The sandbox's sliders, fixes and Undo, and the texts and sizes that must survive sharing. The native
// oracle checks the outcomes across the sliders' ranges.

import assert from "node:assert/strict";
import { test } from "node:test";

import { entries } from "./faults.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";
import { enterCommand, openExample, sandboxTab } from "./sandbox-page.mjs";

const browser = browserForTests({ optimizeWasm: true });
const LOCK = "/lab#ready=lock";
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };
const LOST = "B's $20 is lost: $95 instead of $115";
const LANDED = "Both updates landed: $115";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const slider = (page, name) => page.getByRole("slider", { name });
const caption = (page, text) => page.locator(".stage-caption").getByText(text).waitFor();
const saved = (page) => page.evaluate(() => JSON.parse(localStorage["fencepost.scenes"] ?? "[]"));

/** Waits until the last line of the outcome has this text. */
const outcome = (page, text) => page.getByTestId("advice").locator(".outcome").last().getByText(text).waitFor();

async function runScript(page, text) {
  await page.goto(LOCK);
  await sandboxTab(page, "Script");
  await page.getByTestId("script").fill(text);
  await press(page, "Run all");
}

test("a longer TTL is defeated, fencing holds, and only a live run sends requests", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    const requests = [];
    page.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
    await page.goto(LOCK);
    await outcome(page, LOST);
    await assertAccessible(page, "a lost update");
    await slider(page, "A pauses for").fill("29");
    await caption(page, "B has to wait");
    await slider(page, "A pauses for").press("ArrowRight");
    await outcome(page, LOST);
    await press(page, "A longer TTL");
    await outcome(page, LANDED);
    await press(page, "Pause A for 65 s");
    await outcome(page, LOST);
    await press(page, "Fencing tokens");
    await outcome(page, LANDED);
    assert.match(await page.getByTestId("advice").innerText(), /^Before\s.*is lost/);
    await assertAccessible(page, "a fix");
    assert.deepEqual([requests, await saved(page)], [[], []]);
    assert.match(await page.getByTestId("badge").innerText(), /SIMULATED/);

    await page.getByRole("button", { name: /Run live$/ }).click();
    await page.getByTestId("scaled").getByText("the TTL is 2 s and A pauses for 3 s").waitFor();
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await caption(page, "The database rejects a write");
    assert.equal(await page.getByTestId("trouble").count(), 0);

    await page.reload();
    await page.getByRole("heading", { name: "A ledger with fencing tokens" }).waitFor();
    assert.equal(await slider(page, "A pauses for").inputValue(), "65");
    const recipe = await page.getByRole("link", { name: "See the recipe" }).getAttribute("href");
    await press(page, "Replay without fencing tokens");
    await outcome(page, LOST);
    await page.goto(recipe);
    await page.locator(":target").waitFor();
  }));

test("each position of a slider is drawn in the next frame", (t) =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    await page.goto(LOCK);
    for (const [scenario, name] of [
      ["Redis lock", "A pauses for"],
      ["Fencing tokens", "A pauses for"],
      ["Transfer", "Downtime"],
    ]) {
      await press(page, scenario);
      await page
        .locator("#stage svg")
        .getByText(/ after \d+ s$/)
        .first()
        .waitFor();
      const frames = await slider(page, name).evaluate(async (input) => {
        const results = [];
        for (let seconds = 20; seconds <= 60; seconds += 2) {
          const start = performance.now();
          input.value = seconds;
          input.dispatchEvent(new Event("input", { bubbles: true }));
          await new Promise(requestAnimationFrame);
          const isDrawn = new RegExp(`(resumes|restarts) after ${seconds} s`).test(
            document.querySelector("#stage svg").textContent,
          );
          // A task runs after the frame has been painted.
          await new Promise((resolve) => setTimeout(resolve));
          results.push({ isDrawn, ms: Math.round(performance.now() - start) });
        }
        return results;
      });
      assert.deepEqual(
        frames.filter((frame) => !frame.isDrawn),
        [],
        scenario,
      );
      const times = frames.map((frame) => frame.ms).toSorted((a, b) => a - b);
      t.diagnostic(`${scenario}: median ${times[times.length >> 1]} ms, slowest ${times.at(-1)} ms`);
    }
  }));

test("Undo takes back a whole drag, a fix and a recorded action", () =>
  browser.visit({}, async (page) => {
    await page.goto(LOCK);
    await outcome(page, LOST);
    const track = await slider(page, "A pauses for").boundingBox();
    await page.mouse.move(track.x + track.width / 3, track.y + track.height / 2);
    await page.mouse.down();
    await page.mouse.move(track.x, track.y + track.height / 2, { steps: 5 });
    await outcome(page, LANDED);
    await page.mouse.up();
    await press(page, "Undo");
    assert.equal(await slider(page, "A pauses for").inputValue(), "40");

    await press(page, "Compare-and-swap");
    await enterCommand(page, "B read database balance");
    await caption(page, "Client B reads balance = 115");
    await page.waitForURL(/step=2/);
    assert.equal((await saved(page)).length, 1);
    await press(page, "Undo");
    await sandboxTab(page, "Scenario");
    await outcome(page, LANDED);
    assert.deepEqual(await saved(page), []);
    await press(page, "Undo");
    await outcome(page, LOST);
    assert.ok(await page.getByRole("button", { name: "Undo" }).isDisabled());

    await sandboxTab(page, "Open");
    await press(page, "Save the open scenario");
    await page.getByText("The open scenario is saved").waitFor();
    assert.match((await saved(page))[0].script, /A lock redis/);
  }));

test("a vertical swipe on a slider only scrolls, and a tap or a drag moves it", () =>
  browser.visit(PHONE, async (page, context) => {
    await page.goto(LOCK);
    await outcome(page, LOST);
    const pause = slider(page, "A pauses for");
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
      await outcome(page, LOST);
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
      await press(page, "Undo");
      await assertUnchanged();
    }

    const { y } = await swipe(distances.map((dy) => [0, -dy]));
    const hasScrolled = ([element, top]) => element.getBoundingClientRect().y < top;
    await page.waitForFunction(hasScrolled, [await pause.elementHandle(), y]);
    await assertUnchanged();
  }));

test("an edited deposit keeps its fixes, and a fix warns of unsafe retries", () =>
  browser.visit({}, async (page) => {
    await page.goto(LOCK);
    await sandboxTab(page, "Script");
    const script = page.getByTestId("script");
    await script.fill((await script.inputValue()).replace("+20", "+50"));
    await press(page, "Run all");
    await sandboxTab(page, "Scenario");
    await outcome(page, "B's $50 is lost");
    await press(page, "Compare-and-swap");
    await page.getByText("Retries are still unsafe.").waitFor();
    await page.getByRole("button", { name: "Redis lock", pressed: true }).waitFor();
    await press(page, "Lose a successful write's response");
    await outcome(page, "B's $50 is applied twice");
  }));

test("a scenario of your own is replayed without its safeguard, and with it again", () =>
  browser.visit({}, async (page) => {
    await openExample(page);
    await entries(page, "Write with a stale token").click();
    await press(page, "Replay without fencing tokens");
    await outcome(page, "B's $20 is lost");
    await press(page, "Fencing tokens");
    await outcome(page, "No damage in this run");
    await caption(page, /with token 1 is rejected/);
  }));

test("quotes and backticks stay as they were typed", () =>
  browser.visit({}, async (page) => {
    await runScript(page, 'title "The ""safe"" lock"\nclients A\nlease l\nstep s "S"\nA acquire l ttl=1h');
    await page.getByRole("heading", { name: 'The "safe" lock' }).waitFor();
    await enterCommand(page, 'A force-release l token=1 reason="one `two` three `"');
    await caption(page, "one `two` three `");
  }));

test("a script that is too long for a link says so, reloads, and opens from its image", () =>
  browser.visit({}, async (page) => {
    await runScript(page, `title "Long"\nclients A\nstep s "${"x".repeat(70_000)}"\npause A`);
    await page.waitForURL(/#this-tab$/);
    await page.reload();
    await caption(page, /A pauses/);
    await page.getByTestId("share").click();
    await page.getByRole("alert").getByText("a link can hold 65,536").waitFor();
    const [image] = await Promise.all([page.waitForEvent("download"), press(page, "SVG image")]);
    await page.goto("about:blank");
    await page.goto(LOCK);
    await page.getByTestId("open-file").setInputFiles(await image.path());
    await page.getByRole("heading", { name: "Long" }).waitFor();
  }));
