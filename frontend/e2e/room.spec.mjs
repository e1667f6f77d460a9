// A room as people use it: one drives, the others follow, vote, step out and come back.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";

import WebSocket from "ws";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { GONE } from "./errors.mjs";
import { LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { ROOM_HOLDER, STALE_WRITE, roomLesson } from "./published.mjs";

const browser = browserForTests();

/** Somebody's page, in a browser of their own. */
const sit = (address, act, options = {}) =>
  browser.visit(options, async (page) => {
    await page.goto(address);
    await act(page);
  });

/** Opens a room and drives it through the paused holder up to its question. */
async function withRoom(act) {
  await sit("/room", async (page) => {
    await page.getByRole("button", { name: "Create a room" }).click();
    await page.getByRole("heading", { name: "Choose a lesson" }).waitFor();
    const address = page.url();
    assert.match(address, /\/room\/[a-z]{6}$/, "the key has left the address");
    const lesson = new LessonPage(page);
    const drive = async () => {
      await page.getByRole("button", { name: /The paused holder/ }).click();
      await lesson.ready();
    };
    await act({ page, lesson, drive, address });
  });
}

/** A seat without a browser. */
async function sitByHand(address) {
  const url = new URL(address.replace("http", "ws").replace("/room/", "/api/rooms/"));
  const socket = new WebSocket(`${url}/socket`);
  await once(socket, "open");
  socket.send("{}");
  await once(socket, "message");
  return socket;
}

const labOf = async (address) => (await (await fetch(address.replace("/room/", "/api/rooms/"))).json()).shown.view;
const stepOf = (page) => page.locator(".prose h1");

test("all see the driver's step and vote, nobody sees how until the vote is closed, and the objects answer", () =>
  withRoom(async ({ page, lesson, drive, address }) => {
    const narrow = { viewport: { width: 390, height: 844 } };
    await sit(address, async (phone) => {
      await phone.getByTestId("waiting").waitFor();
      await drive();
      await phone.getByTestId("follow-bar").waitFor();
      await lesson.runTo(STALE_WRITE);
      await phone.getByRole("heading", { name: STALE_WRITE.title }).waitFor();
      await page.getByText("0 of 1 have voted").waitFor();
      await phone.getByRole("radio", { name: STALE_WRITE.question.right }).check();
      await page.getByText("1 of 1 have voted").waitFor();
      assert.equal(await page.getByTestId("split").count(), 0);
      await assertAccessible(phone, "a seat that has voted");

      await page.getByRole("button", { name: "Close voting" }).click();
      await phone.getByTestId("split").waitFor();
      await page.getByRole("button", { name: "Show the answer" }).click();
      await phone.getByText("Correct", { exact: true }).waitFor();
      await phone.getByRole("region", { name: "Diagram" }).getByText("B's $20 is lost").waitFor();

      // Whoever slept, or comes late, is where the room is.
      await phone.reload();
      await phone.getByText("Correct", { exact: true }).waitFor();
      await sit(address, (late) => late.getByText("Answer", { exact: true }).waitFor());
    }, narrow);
  }));

test("one steps out into a lab of one's own at that step, and is called back", WEEKLY, () =>
  withRoom(async ({ page, lesson, drive, address }) => {
    await drive();
    await lesson.runTo(ROOM_HOLDER.step("pause"));
    await sit(address, async (other) => {
      const own = new LessonPage(other);
      await other.getByTestId("step-out").click();
      await own.ready();
      await other.getByTestId("next").waitFor();
      assert.equal(await stepOf(other).innerText(), await stepOf(page).innerText());
      await own.run();
      assert.match(await own.badge.innerText(), /LIVE/);
      const key = await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.rooms"))[0].key);
      await sit(`${address}/lead#${key}`, (leader) => leader.getByTestId("apart").getByText(/0 min/).waitFor());
      await other.getByRole("button", { name: "Back to the room" }).click();
      await other.getByTestId("follow-bar").waitFor();

      // A lab for each would be more than a free account has in a day.
      const crowd = await Promise.all(Array.from({ length: 40 }, () => sitByHand(address)));
      try {
        await other.getByTestId("step-out").click();
        await own.badge.getByText("in your browser").waitFor({ state: "attached" });
        await own.run();
        assert.match(await own.badge.innerText(), /SIMULATED/);
      } finally {
        for (const one of crowd) one.terminate();
      }

      await page.getByTestId("room").click();
      await page.getByRole("button", { name: "Bring everyone back" }).click();
      await other.getByTestId("follow-bar").waitFor();
    });
  }));

test("driving is handed over in two clicks, and led from another page", () =>
  withRoom(async ({ page, lesson, drive, address }) => {
    await drive();
    await lesson.run();
    await sit(address, async (other) => {
      await other.getByRole("button", { name: "Raise hand" }).click();
      const lab = await labOf(address);
      await page.getByTestId("room").getByText("1 raised hand").click();
      await assertAccessible(page, "the room's sheet");
      page.once("dialog", (dialog) => dialog.accept());
      await page.getByRole("button", { name: /^Hand over to/ }).click();
      await other.getByTestId("next").waitFor();
      await page.getByTestId("follow-bar").waitFor();
      const key = await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.rooms"))[0].key);
      await sit(`${address}/lead#${key}`, async (leader) => {
        await new LessonPage(other).ready();
        assert.equal(await labOf(address), lab, "the new presenter continues in the same lab");
        const before = await stepOf(page).innerText();
        await leader.getByRole("button", { name: "Watch A pause" }).click();
        await page.waitForFunction((text) => document.querySelector(".prose h1").innerText !== text, before);
        await leader.getByRole("button", { name: "Take back the presenter role" }).click();
        await lesson.ready();
      });
    });
  }));

test("whoever leads from a phone gets through both halves and on to the next lesson", WEEKLY, () =>
  withRoom(async ({ page, lesson, drive, address }) => {
    await drive();
    const key = await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.rooms"))[0].key);
    await sit(`${address}/lead#${key}`, async (leader) => {
      const next = leader.locator(".lead-buttons .primary", { hasNotText: /^Voting/ });
      const title = () => page.locator(".prose h1").innerText();
      for (const wanted of ["Fix the function", "B takes over", "The gap in the fence"]) {
        for (let presses = 0; presses < 40 && (await title()) !== wanted; presses += 1) {
          await next.click();
          await lesson.settled();
        }
        assert.equal(await title(), wanted);
      }
      await leader.getByText(/^The gap in the fence$/).waitFor();
      assert.match(page.url(), /\/room\//, "the room goes along");
    });
  }));

test("somebody acts as a client from another page, and nobody else does", () =>
  withRoom(async ({ page, drive, address }) => {
    await drive();
    await sit(address, async (other) => {
      await other.getByRole("button", { name: "Raise hand" }).click();
      await page.getByTestId("room").click();
      await page.getByRole("button", { name: /control client A$/ }).click();
      const part = other.getByTestId("part");
      await part.getByRole("button", { name: /Acquire/ }).first().click();
      const stage = page.getByRole("region", { name: "Diagram" });
      await stage.getByText("has the lease", { exact: true }).waitFor();
      await part.getByRole("status").getByText(/holds lease job-lock with token \d/).waitFor();
      await other.getByRole("button", { name: "Pause A" }).click();
      await stage.getByText(/^paused/).waitFor();
      await assertAccessible(other, "a part");
    });
  }));

test("the plan of whoever leads follows the room, and a seat takes home what it has said", WEEKLY, () =>
  withRoom(async ({ page, lesson, address }) => {
    const key = await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.rooms"))[0].key);
    await sit(`${address}/lead#${key}`, async (leader) => {
      await leader.getByRole("button", { name: /^20 minutes/ }).click();
      await page.getByRole("button", { name: "Start", exact: true }).click();
      await page.getByRole("heading", { name: /^A job/ }).waitFor();
      await leader.getByRole("button", { name: "Next", exact: true }).click();
      await lesson.ready();
      await leader.reload();
      await leader.getByTestId("schedule").getByText(/Finish at \d\d:\d\d/).waitFor();
      await assertAccessible(leader, "the leader's page");
    });
    await sit(address, async (seat) => {
      await lesson.runTo((await roomLesson("the-paused-holder-short")).step("wakes"));
      await seat.getByRole("radio", { name: STALE_WRITE.question.right }).check();
      await page.getByText("1 of 1 have voted").waitFor();
      await seat.reload();
      await seat.getByText("You have voted").waitFor();
      await seat.goto(`${address}/notes`);
      await seat.getByText("You chose: ").waitFor();
      await page.getByRole("button", { name: "Close voting" }).click();
      await page.getByRole("button", { name: "Show the answer" }).click();
      await seat.getByRole("link", { name: /^Back to room/ }).click();
      await seat.getByText("Correct", { exact: true }).waitFor();
      await seat.getByTestId("room").click();
      await seat.getByRole("button", { name: "Your workshop notes" }).click();
      await seat.getByText("You chose the correct answer").waitFor();
      await assertAccessible(seat, "what one takes home");
      const download = seat.waitForEvent("download");
      await seat.getByRole("button", { name: "Download notes" }).click();
      assert.equal((await download).suggestedFilename(), "fencepost.html");
    });
  }));

test("a wrong code, and a room that does not exist, say what to do", () =>
  sit("/room", async (page) => {
    await page.getByLabel(/Six-letter room code/).fill("aaa aaa");
    await page.getByRole("button", { name: "Join" }).click();
    await page.getByRole("alert").getByText(/Check the code/).waitFor();
    await page.goto(`${baseURL}/room/aaaaaa`);
    await page.getByRole("heading", { name: "Room not found" }).waitFor();
    await assertAccessible(page, "no such room");
  }, { networkErrors: GONE }));
