// A presenter's own plan, presented with a clicker and with every slip that must lose nothing.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { OFFLINE } from "./errors.mjs";
import { LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { PHONE, PROJECTOR, button, choose, createRoom, download, inView, sees, vote } from "./presenting.mjs";
import { STALE_WRITE } from "./published.mjs";
import { roomAtQuestion, serverAt } from "./scripted-room.mjs";

const browser = browserForTests();
const QUESTION = '=1+1, <b>"safe"</b>?';
const SCRIPT = 'clients A\nlease invoices\nstep take "A <i>acquires</i>"\nA acquire invoices ttl=60s';

async function fillQuestion(page, text) {
  const field = (name) => page.getByRole("textbox", { name, exact: true });
  await field("Question").fill(text);
  await field("Answer 1").fill("Yes");
  await field("Answer 3").fill("No");
  await page.getByLabel("Answer 3 is correct").check();
}

async function buildPlan(page) {
  const scenarios = JSON.stringify([{ id: 1, script: SCRIPT }]);
  await page.evaluate((json) => localStorage.setItem("fencepost.scenes", json), scenarios);
  await button(page, "Create or load a plan").click();
  await button(page, "Add scenario").click();
  await page.getByLabel("Start from").selectOption("Yours: Untitled scenario");
  await button(page, "Save stop").click();
  await button(page, "Edit").click();
  await page.getByRole("textbox", { name: "Title", exact: true }).fill("Invoices");
  await button(page, "Save stop").click();
  await button(page, "Add question").click();
  await button(page, "Save stop").click();
  const error = page.locator("#stop-form").getByRole("alert").filter({ hasText: /./ });
  await error.waitFor();
  await fillQuestion(page, QUESTION);
  await page.getByRole("textbox", { name: "Answer 2", exact: true }).fill("é".repeat(81));
  await sees(page, "81/80");
  await page.getByRole("textbox", { name: "Answer 2", exact: true }).fill("Yes");
  await button(page, "Save stop").click();
  await sees(page, "Answers 1 and 2 are the same");
  await page.getByRole("textbox", { name: "Answer 2", exact: true }).clear();
  await error.waitFor({ state: "detached" });
  await inView(button(page, "Save stop"));
  await assertAccessible(page, "the question form");
  await button(page, "Save stop").click();
  await button(page, "Move stop 2 up").click();
  await sees(page, `1. ${QUESTION}`);
  await button(page, "Clear plan").press("Enter");
  await sees(page, "Or start from a built-in plan");
  await page.locator("#add-stop:focus").waitFor();
  await button(page, "Undo").click();
  await sees(page, "2. Invoices");

  const saved = await download(page, "Save as a file");
  const load = (text) =>
    page.getByLabel("Load a file").setInputFiles({
      name: "plan.txt",
      mimeType: "text/plain",
      buffer: Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    });
  await load("slide: Hello\nlesson: nope");
  await sees(page, "Line 2: There is no lesson");
  // Windows-1251, and UTF-16 without a byte-order mark.
  for (const buffer of [Buffer.from("slide: \xcf\xf0\xe8", "latin1"), Buffer.from("slide: Hello", "utf16le")]) {
    const name = `${buffer.length}.txt`;
    await page.getByLabel("Load a file").setInputFiles({ name, mimeType: "text/plain", buffer });
    await sees(page, `Could not load ${name}. This file is not UTF-8 text.`);
  }
  await sees(page, "2 stops");
  await load(`${saved}lesson: the-paused-holder\narticle: in-our-system`);
  await sees(page, "4. Production recipes");
  await button(page, "Close").click();
}

test("a presenter builds a plan and reloads at every stop, and the CSV matches the votes", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    const url = await createRoom(page);
    await buildPlan(page);
    const lesson = new LessonPage(page);
    const press = async (key, text) => {
      await page.keyboard.press(key);
      await sees(page, text);
    };
    const reload = async (text) => {
      await page.reload();
      await sees(page.locator("[data-presents]"), text);
    };
    await browser.visit({ ...PHONE, networkErrors: OFFLINE }, async (phone, network) => {
      await phone.goto(url);
      await page.keyboard.press("p");
      await press("PageDown", "0 of 1 have voted. Waiting for");
      await sees(phone, QUESTION);
      await network.setOffline(true);
      await sees(phone, "Not connected");
      await vote(phone, "Yes");
      await sees(phone, "will be sent when you reconnect");
      await network.setOffline(false);
      await sees(phone, "You have voted");
      await reload("1 of 1 have voted");
      await press("PageDown", "Voting is closed");
      await button(page, "Vote again").click();
      await button(page, "Close voting").waitFor();
      for (const answer of ["Yes", "No"]) {
        await vote(phone, answer);
        await sees(phone, "You have voted");
      }
      await press("PageDown", "Show the answer");
      await press("PageDown", /^Answer$/);
      await sees(phone, /^Correct$/);
      assert.equal(await button(page, "Vote again").count(), 0);

      await press("PageDown", "Invoices");
      await lesson.ready();
      await press("PageDown", "A <i>acquires</i>");
      await sees(phone, "acquire: token 1");
      await reload("acquire: token 1");
      await lesson.ready();
      await press("PageDown", "The paused holder");
      await lesson.ready();
      await lesson.runTo(STALE_WRITE);
      await vote(phone, STALE_WRITE.question.right);
      await reload("1 of 1 have voted");
      await page.keyboard.press("PageUp");
      await sees(phone, STALE_WRITE.previous.label);
      await lesson.ask();
      await sees(phone, "You have voted");

      await choose(page, "Ask a question");
      await fillQuestion(page, "Coffee?");
      await button(page, "Ask now").click();
      await sees(phone, "Coffee?");
      await button(page, "Back").click();
      await sees(page, "1 of 1 have voted");

      await choose(page, "Production recipes");
      await phone.getByRole("navigation", { name: "On this page" }).waitFor();
      await reload("Stop 4 of 4");
      await choose(page, "End workshop");
      await sees(phone, STALE_WRITE.question.right);
      const notes = await download(phone, "Download notes");
      assert.match(notes, /&lt;b&gt;"safe"/);
      assert.doesNotMatch(notes, /href="(?!http)/);
    });
    await page.keyboard.press("Escape");
    const rows = (await download(page, "Export results as CSV")).trim().split("\r\n");
    const [first, second, third, ...rest] = rows.slice(1).filter((row) => !row.endsWith(",0"));
    const asked = `1,"","","'=1+1, <b>""safe""</b>?"`;
    assert.deepEqual([first, second, rest], [`${asked},1,closed,"Yes",no,1`, `${asked},2,closed,"No",yes,1`, []]);
    assert.ok(third.startsWith('2,"the-paused-holder",'), third);
    assert.ok(third.endsWith(`,1,open,"${STALE_WRITE.question.right}",yes,1`), third);
  }),
);

test("Change lesson works in Present mode, the remote names the reveal, and a late vote's notice clears", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page, context) => {
    const url = await createRoom(page);
    await page.getByRole("button", { name: /^20 minutes/ }).click();
    await sees(page, "After Start, Next continues the plan");
    await page.keyboard.press("p");
    await choose(page, "Change lesson");
    await page.getByRole("button", { name: /The paused holder/ }).click();
    const lesson = new LessonPage(page);
    await lesson.ready();
    await lesson.runTo(STALE_WRITE);
    const remote = await context.newPage();
    await remote.goto(`${url}/lead`);
    await browser.visit({ ...PHONE, networkErrors: OFFLINE }, async (phone, network) => {
      await phone.goto(url);
      await sees(phone, "Voting is open");
      await network.setOffline(true);
      await sees(phone, "Not connected");
      await vote(phone, STALE_WRITE.question.right);
      await button(remote, "Close voting").click();
      await button(remote, "Show the answer").waitFor();
      await network.setOffline(false);
      await sees(phone, "arrived too late");
      await choose(remote, "Show the join screen");
      await sees(phone, "You have joined");
      assert.equal(await phone.getByTestId("room-notice").count(), 0);
    });
  }),
);

test("more tabs neither lock the presenter out nor vote twice, and the key leaves the screen", () =>
  browser.visit(PROJECTOR, async (page, context) => {
    const url = await createRoom(page);
    await sees(page, "--host");
    await choose(page, "Show private QR code");
    await inView(page.getByTestId("private-links"));
    await button(page, "Close").click();
    await page.getByTestId("room").click();
    await button(page, "Show private QR code").waitFor();
    assert.equal(await page.getByTestId("private-links").count(), 0);

    const [second, third] = [await context.newPage(), await context.newPage()];
    for (const tab of [second, third]) {
      await tab.goto(url);
      await sees(tab, "You have joined");
    }
    await sees(second, "You joined this room in another tab");
    await page.close();
    await sees(third, "The presenter is disconnected");
    await second.goto("/room");
    await second.getByRole("link", { name: "Present", exact: true }).click();
    await sees(second, "1 attendee here");
    await third.getByTestId("room-notice").waitFor({ state: "detached" });
  }));

test("a borrowed computer takes over with a notice, and Forget removes the key from all of its tabs", () =>
  browser.visit(PROJECTOR, async (page) => {
    await createRoom(page);
    await choose(page, "Show private QR code");
    const [link, remoteLink] = await page.getByTestId("private-links").locator("code").allInnerTexts();
    assert.equal(await page.locator(".private-links .qr + p").innerText(), link.replace("#", "/lead#"));
    await page.getByRole("img", { name: `QR code of ${remoteLink}` }).waitFor();
    await button(page, "Close").click();
    await browser.visit(PROJECTOR, async (borrowed, context) => {
      await borrowed.goto(link);
      await sees(borrowed, "Choose a lesson");
      await sees(page, "Another device is presenting");
      await button(page, "Take back the presenter role").click();
      await sees(borrowed, "Another device is presenting");

      const list = await context.newPage();
      await list.goto("/room");
      list.on("dialog", (dialog) => dialog.accept());
      await button(list, "Forget").click();
      await sees(page, "1 attendee here");
      const stored = await borrowed.evaluate(() => JSON.stringify([localStorage, sessionStorage]));
      assert.ok(!stored.includes(link.split("#")[1]));
    });
  }));

test("the remote starts a plan, and replaces the schedule with the results when the plan ends", () =>
  browser.visit(PROJECTOR, async (page, context) => {
    const url = await createRoom(page);
    await page.getByRole("button", { name: /^20 minutes/ }).click();
    const remote = await context.newPage();
    await remote.goto(`${url}/lead`);
    await button(remote, "Start").click();
    await remote.getByTestId("schedule").waitFor();
    // A list's number can't be measured, so an empty span on the same baseline stands in for it.
    const numberOffset = await remote.locator(".stop-list li:first-child").evaluate((item) => {
      item.style.width = "5rem";
      const probe = item.insertBefore(document.createElement("span"), item.firstChild);
      return probe.getBoundingClientRect().top - item.getBoundingClientRect().top;
    });
    assert.ok(numberOffset < 10, "the number is on the first line of a wrapped title");
    await choose(remote, "End workshop");
    await sees(remote, "Closing slide");
    assert.equal(await remote.locator("[data-testid=schedule], .stop-list [aria-current]").count(), 0);
    assert.ok(await button(remote, "Next").isDisabled());
    assert.match(await download(remote, "Export results as CSV"), /number,lesson/);
    await button(remote, "Back").click();
    await remote.getByTestId("schedule").waitFor();
  }));

test("an attendee's phone says when a newer release has made its diagram stale", () =>
  browser.visit(PHONE, async (phone) => {
    const room = await roomAtQuestion(serverAt(baseURL));
    let kind = "from_a_newer_release";
    await phone.routeWebSocket(/labs/, (socket) => {
      socket.connectToServer().onMessage((text) => socket.send(text.replaceAll("lease_granted", kind)));
    });
    await phone.goto(`/room/${room.code}`);
    const live = phone.locator(".badge[data-state=live]");
    await live.waitFor({ state: "attached" });
    await room.lab.acquire({ holder: "Zoe" });
    await sees(phone, "OUTDATED");
    kind = "lease_granted";
    await button(phone, "Reload").click();
    await live.waitFor({ state: "attached" });
  }));

test("with storage blocked, a presenter keeps the room across a reload", () =>
  browser.visit(PROJECTOR, async (page) => {
    await page.addInitScript(() => {
      for (const name of ["localStorage", "sessionStorage"]) {
        Object.defineProperty(window, name, {
          get() {
            throw new DOMException("blocked", "SecurityError");
          },
        });
      }
    });
    assert.doesNotMatch(await createRoom(page), /#/);
    await page.reload();
    await button(page, "Create or load a plan").waitFor();
  }));
