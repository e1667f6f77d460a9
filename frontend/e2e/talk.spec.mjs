// A talk without audience devices, and a plan's script.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY, sweep } from "../../xtask/test-support/sweep.mjs";
import { OFFLINE } from "./errors.mjs";
import { unreadableText } from "./geometry.mjs";
import { goBackAndReload } from "./history.mjs";
import { LessonPage, assertAccessible, assertAccessibleInBothThemes, browserForTests } from "./pages.mjs";
import {
  CLOSING,
  PHONE,
  PROJECTOR,
  button,
  choose,
  loadPlan,
  pressNext,
  pressUntil,
  sees,
  startDemo,
} from "./presenting.mjs";

const browser = browserForTests();
const CAPTIONS = [
  "A's $95 overwrites B's $120",
  "The ledger rejects A's stale write",
  "so her $30 stays reserved",
  "sends the logged COMMIT",
];

test("one click starts the demo in full screen, and a clicker gives it live without a room", () =>
  browser.visit(PROJECTOR, async (page) => {
    const requests = [];
    page.on("request", (request) => requests.push(request.url()));
    await startDemo(page);
    await page.waitForFunction(() => document.fullscreenElement);
    const stories = [];
    const readable = async () => {
      assert.deepEqual(await page.evaluate(unreadableText), []);
      stories.push((await page.locator("#stage .event .label").allTextContents()).join("\n"));
    };
    const before = await pressUntil(page, "What should she do?", readable);
    assert.doesNotMatch(before.slice(-4).join(), /stuck|block/);
    assert.match(
      before.join(),
      /− \$5 = \$95[^]*\+ \$20 = \$120[^]*with A's \$95[^]*A first fix: a fencing token[^]*the \$30 moves/,
    );
    await assertAccessible(page, "a show of hands");
    await page.reload();
    await sees(page, "Show of hands");
    const screens = [...before, ...(await pressUntil(page, CLOSING, readable))];

    assert.equal(screens.length, 19);
    for (const result of ["B's $20 is lost", "rejected: token 1 < 2"]) {
      const story = stories.find((rows) => rows.endsWith(result));
      assert.match(story, /read: \$100\npauses\n.*expires.*\nacquire.*\nread: \$100\nwrite \$120/);
    }
    assert.match(screens.join(), /\$95, should be \$115[^]*\$120, should be \$115[^]*\$115, as it should be/);
    assert.match(stories[10], /A's \$5 debit is lost[^]*claim · token 2/, "the takeaway shows the claim");
    assert.doesNotMatch(before.at(-1), /logs COMMIT|on disk/, "Alice cannot see the log");
    assert.match(screens.at(-2), /If she aborts[^]*If she commits/);
    assert.equal(stories.at(-2).match(/PREPARE [-−]/g).length, 2, "both runs show all of Alice's column");
    for (const caption of CAPTIONS)
      assert.match(
        screens.find((text) => text.includes(caption)),
        /LIVE/,
        caption,
      );
    assert.doesNotMatch(screens.join(), /Join at|have voted|attendee|Download notes|127\.0\.0\.1/);
    assert.deepEqual(
      requests.filter((url) => url.includes("/api/rooms")),
      [],
    );
    await goBackAndReload(page);
    await button(page, "Start the 10-minute demo").click();
    await sees(page, "Two failures in ten minutes");

    await page.goto("/room/talk/script#minutes=10");
    const printed = page.getByRole("img", { name: "sends the logged COMMIT" });
    await printed.waitFor();
    assert.equal((await printed.locator(".event .label").allTextContents()).join("\n"), stories.at(-3));
    await page.goto("/lessons/the-paused-holder");
    await new LessonPage(page).ready();
    assert.equal(await page.locator("[data-presents]").count(), 0, "Present mode ends with the talk");
  }));

test("a failed fix is marked in its heading and its code, and a fault after Back acts on the screen", () =>
  browser.visit(PROJECTOR, async (page) => {
    await startDemo(page);
    await pressUntil(page, "$95, should be $115");
    await choose(page, "What if the TTL is much longer?");
    await page.getByRole("heading", { name: "What if the TTL is much longer? ✕ Fails" }).waitFor();
    await sees(page.getByRole("group", { name: "Your function, with this fix" }), "✕ Fails");
    await page.keyboard.press("PageDown");
    await sees(page, "$95, should be $115");

    await pressUntil(page, "$120, should be $115");
    await page.keyboard.press("PageUp");
    await page.getByRole("heading", { name: "The same pause, with a fence" }).waitFor();
    await page.keyboard.press("i");
    await page.getByTestId("faults").getByRole("button").first().click();
    await sees(page, "You are off the script");
    await sees(page.locator("#stage"), "rejected: token 1 < 2");
    assert.equal(await page.getByText("debit is lost").count(), 0);
  }));

const FAILURES = {
  "goes offline": (page) => page.context().setOffline(true),
  "drops all traffic": (page) => page.route("**/*", () => {}),
};
for (const [failure, cut] of sweep(Object.entries(FAILURES))) {
  test(`the demo continues in the simulator when the network ${failure}`, () =>
    browser.visit({ ...PROJECTOR, networkErrors: OFFLINE }, async (page) => {
      await startDemo(page);
      await pressUntil(page, "A has read $100");
      await cut(page);
      const screens = await pressUntil(page, CLOSING);
      for (const caption of CAPTIONS) {
        assert.match(
          screens.find((text) => text.includes(caption)),
          /The network failed[^]*SIMULATED/,
          caption,
        );
      }
    }));
}

test("any plan runs without devices, and every clicker key works behind a menu or a fault", () =>
  browser.visit(PROJECTOR, async (page, context) => {
    await page.goto("/room/talk");
    await loadPlan(page, "question: Which?\n- A lease\n- [x] A token\nlesson: the-paused-holder-demo");
    await page.keyboard.press("F5");
    await pressUntil(page, "Show of hands");
    await page.getByTestId("room").click();
    await pressNext(page);
    await page.getByRole("img", { name: "Correct answer:" }).waitFor();
    assert.equal(await page.locator("dialog[open], .vote-bar").count(), 0);

    await pressUntil(page, "B deposits $20");
    await page.keyboard.press("i");
    await page.getByTestId("faults").getByRole("button").first().click();
    await sees(page, "You are off the script");
    await new LessonPage(page).settled();
    await page.keyboard.press("PageUp");
    await page.getByRole("heading", { name: "A starts to charge" }).waitFor();
    await choose(page, "End talk");
    await sees(page, CLOSING);

    const second = await context.newPage();
    await second.goto("/room/talk");
    await sees(second, "2 stops");
    const [script] = await Promise.all([context.waitForEvent("page"), second.getByText("Read the script").click()]);
    await sees(script, "ask for a show of hands");
    assert.match(await script.getByRole("group", { name: "Question" }).first().innerText(), /Correct: A token/);
  }));

test("the hour's script has every stop's time, every answer and the key diagrams", WEEKLY, () =>
  browser.visit(PHONE, async (page) => {
    await page.goto("/room");
    await page.getByRole("link", { name: "Read the 60-minute script" }).click();
    await page.getByTestId("solution").last().waitFor();
    await page.waitForFunction(() => !document.querySelector("[aria-busy=true]"));
    const text = await page.getByRole("main").innerText();
    assert.match(
      text,
      /minute 0 to 5[^]*Likely questions[^]*TTL is much longer[^]*The same pause, with a fence[^]*minute 55 to 60/i,
    );
    assert.equal(text.match(/Correct:/g).length, 7);
    assert.match(text, /Goal: Lose an update[^]*if token < highest: reject[^]*Solution, one move per press/);
    for (const caption of [
      ...CAPTIONS.slice(0, 2),
      "A lease alone",
      "Both participants vote yes, and the coordinator logs COMMIT",
    ]) {
      await page.getByRole("img", { name: caption }).waitFor();
    }
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await assertAccessibleInBothThemes(page, "the script");

    await page.goto("/room/talk/script#plan=%7B%22title");
    await sees(page, "was cut short");
  }),
);
