// Attendees get what was presented, wherever the presenter went and however the plan changed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import {
  CLOSING,
  PHONE,
  PROJECTOR,
  button,
  choose,
  download,
  inView,
  loadPlan,
  present,
  sees,
  vote,
} from "./presenting.mjs";

const browser = browserForTests();
const QUESTION = "question: Which?\n- A lease\n- [x] A token";
const SLIDES = "slide: Welcome\n| Hello.\nslide: Backup\n| Our outage cost $2M.\nslide: Summary\n| Use a token.";
const LESSONS = "lesson: the-paused-holder-demo\nlesson: the-coordinator-dies-demo";

test("notes have the slides that were shown, and a phone never receives the one that was not", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, SLIDES);
    await browser.visit(PHONE, async (phone) => {
      const received = [];
      phone.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => received.push(payload)));
      await phone.goto(page.url());
      for (const title of ["Summary", "Welcome"]) {
        await choose(page, title);
        for (const screen of [page, phone]) await screen.getByRole("heading", { name: title }).waitFor();
      }
      await choose(page, "End workshop");
      await sees(phone, "Use a token.");
      assert.match(await download(phone, "Download notes"), /Hello\.[^]*Use a token\./);
      assert.match(received.join(), /Use a token/);
      assert.doesNotMatch(received.join(), /Backup|outage/);
    });
  }));

test("a talk that ends early advises only on the lesson that it showed, also after a reload", () =>
  browser.visit(PROJECTOR, async (page) => {
    const { closings } = await (await page.request.get("/presenter-guide.json")).json();
    await page.goto("/room/talk");
    await loadPlan(page, LESSONS);
    await button(page, "Start").click();
    await new LessonPage(page).ready();
    await choose(page, "End talk");
    await sees(page, CLOSING);
    await page.reload();
    const slide = await page.locator(".closing").innerHTML();
    const isAdvised = (slug) => slide.includes(closings[slug].advice_html);
    assert.deepEqual(["the-paused-holder", "the-coordinator-dies"].map(isAdvised), [true, false]);
    await page.getByTestId("room").click();
    await button(page, "What if the TTL is much longer?").waitFor();
    assert.doesNotMatch(await page.locator(".what-ifs").innerText(), /Alice/);
  }));

test("a phone in its own lab hears that the room has moved on or ended, and returns at a reset", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, `lesson: the-paused-holder-demo\n${SLIDES}`);
    await browser.visit(PHONE, async (phone) => {
      const notice = phone.getByTestId("room-notice");
      const goSolo = async () => {
        await phone.locator(".badge[data-state=live]").waitFor({ state: "attached" });
        await button(phone, "Try it yourself").click();
        await phone.getByTestId("next").waitFor();
      };
      await phone.goto(page.url());
      await goSolo();
      page.once("dialog", (dialog) => dialog.accept());
      await choose(page, "Reset room");
      await sees(phone, "You have joined");

      await button(page, "Start").click();
      await goSolo();
      assert.equal(await notice.count(), 0);
      await choose(page, "Summary");
      await inView(notice.getByText("The presenter has moved on."));
      await choose(page, "End workshop");
      await inView(notice.getByText("The workshop has ended."));
      await assertAccessible(phone, "a notice in an attendee's own lab");
      await button(phone, "Return for your notes").click();
      assert.match(await download(phone, "Download notes"), /The paused holder[^]*Use a token\./);
    });
  }),
);

test("removing the first copy of a question does not give its votes to the second", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, `${QUESTION}\n${QUESTION}`);
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await vote(phone, "A lease");
      await sees(page, "1 of 1 have voted");
      await choose(page, "Edit plan");
      await button(page, "Remove").first().click();
      await sees(page, "Saved in this room");
      await page.reload();
      await button(page, "Next").click();
      await sees(page, "0 of 1 have voted");
      await sees(phone, "Voting is open. Select an answer.");
    });
  }));

test("a stop's form rejects a fraction of a minute, and keeps what was typed", () =>
  browser.visit(PROJECTOR, async (page) => {
    await page.goto("/room/talk");
    await button(page, "Create or load a plan").click();
    await button(page, "Add slide").click();
    const minutes = page.getByRole("spinbutton", { name: "Minutes" });
    await minutes.fill("2.5");
    await page.getByRole("textbox", { name: "Title", exact: true }).fill("Welcome");
    await button(page, "Save stop").click();
    await sees(page.getByRole("alert"), "The Minutes field has 2.5");
    assert.equal(await minutes.inputValue(), "2.5");
    await minutes.fill("2");
    await minutes.press("Enter");
    await sees(page.getByTestId("stops"), "slide, 2 min");
  }));
