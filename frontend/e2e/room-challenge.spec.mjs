// A room plays a challenge together.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { joinRoom } from "../../worker/tests/room-client.mjs";
import { OFFLINE } from "./errors.mjs";
import { assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import {
  PHONE,
  PROJECTOR,
  button,
  choose,
  download,
  inView,
  openRemote,
  present,
  pressUntilCue,
  sees,
  vote,
} from "./presenting.mjs";

const browser = browserForTests({ optimizeWasm: true });
const [A, B, EXPIRE] = [/^(Step|Resume) A/, "Step B", "Pause A"];
/** One move longer than the model checker's solution, because B also releases its lease. */
const ATTACK = [A, EXPIRE, B, B, B, B, A];

test("the projector counts real wins, and checks the most popular wrong fix before the right one", (t) =>
  browser.visit(PROJECTOR, async (page) => {
    assert.match(await present(page, "challenge: lose-an-update"), /12 min · estimate: 12 min/);
    const remote = await openRemote(page);
    await sees(remote, "The right fix is 3");
    await remote.getByTestId("solution").waitFor();
    assert.equal(await remote.getByTestId("solution").getByRole("listitem").count(), ATTACK.length - 1);
    await assertAccessible(remote, "the remote at a challenge");
    const press = async (cue, key = "PageDown") => {
      await sees(remote, cue);
      await page.keyboard.press(key);
    };
    const cheater = await joinRoom(baseURL, page.url().split("/").at(-1));
    t.after(cheater.close);
    cheater.send({ submit_win: { challenge: "lose-an-update", moves: "a" } });

    await browser.visit({ ...PHONE, networkErrors: OFFLINE }, async (phone, network) => {
      await phone.goto(page.url());
      await sees(page, "0 of 2 have solved it");
      await sees(phone, "fewest possible");
      await network.setOffline(true);
      for (const name of ATTACK) await phone.getByRole("button", { name }).press("Enter");
      await sees(phone, "You broke it in 7 moves");
      assert.equal(await phone.locator(".report .text").count(), 0, "the explanation gives the fix away");
      // The win outlives the tab.
      const url = phone.url();
      await phone.evaluate(() => sessionStorage.clear());
      await phone.goto("about:blank");
      await network.setOffline(false);
      await phone.goto(url);
      await sees(remote, "1 of 2 have solved it · best: 7 moves");
      await inView(page.getByRole("region", { name: "Scoreboard" }).getByText("7 moves"));
      await press(/starts to replay .*'s attack/);
      await sees(page, /How \w+ \w+ did it/);
      for (let n = 2; n <= ATTACK.length; n += 1) await press(`plays move ${n}`);
      await sees(page, "This attack broke it in 7 moves");
      await sees(remote, "opens a vote on the fix");
      await page.reload();
      await sees(page, "1 of 2 have solved it · best: 7 moves");
      assert.equal(await page.getByTestId("room-notice").count(), 0);

      await press("opens a vote on the fix");
      await vote(phone, /^2 /);
      await sees(page, "1 of 2 have voted");
      await assertAccessible(phone, "the vote on the fix");
      await press("closes voting");
      await press("attacks a wrong fix, 2");
      await Promise.all([sees(page, "Fix 2 got 1 of 1 vote"), sees(phone, "Fix 2 fails")]);
      await press("checks the right fix, 3", "PageUp");
      await sees(page, "0 of 2 have voted");
      await vote(phone, /^2 /);
      await sees(page, "1 of 2 have voted");
      for (const cue of ["closes voting", "attacks a wrong fix, 2", "checks the right fix, 3"]) await press(cue);
      await inView(phone.getByText("You voted for fix 2. The right fix is 3."));
      await sees(page, "The final balance is $115");
      await press("shows the closing slide");
      await sees(phone, "You broke it in 7 moves. Replay your attack");
    });
    cheater.close();
    const rows = (await download(remote, "Export results as CSV")).trim().split("\r\n");
    assert.equal(rows.length, 8);
    assert.match(rows[2], /^1,"lose-an-update","fix",.*,1,closed,.*,no,1$/);
    assert.match(rows[7], /^2,"lose-an-update","attack",.*,"Solved in 7 moves",yes,1$/);

    page.on("dialog", (dialog) => dialog.accept());
    await choose(page, "Reset room");
    await button(page, "Start").click();
    await Promise.all([sees(page, "0 of 0 have solved it"), sees(remote, "starts to give away the solution")]);
  }));

test("an early winner gets a second goal until the vote, whose totals then fill the projector", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "challenge: strand-a-reservation");
    const remote = await openRemote(page);
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      const timeOut = phone.getByRole("button", { name: /^Time out/ });
      await inView(timeOut);
      await timeOut.press("Enter");
      for (const message of ["ABORT to Alice", "ABORT to Bob", "PREPARE to Alice", "PREPARE to Bob"])
        await phone.getByRole("button", { name: `Deliver ${message}` }).press("Enter");
      await sees(page, "1 of 1 have solved it");
      await button(phone, "Try a second goal").click();
      await sees(phone, "Overdraw Alice");
      await phone.reload();
      await sees(phone, "Second goal, until the room votes");

      await pressUntilCue(page, remote, "closes voting");
      await vote(phone, /^2 /);
      await sees(page, "1 of 1 have voted");
      await page.keyboard.press("PageDown");
      await sees(page, "Voting is closed");
      const bar = await page.locator(".option").nth(1).locator(".vote-bar i").boundingBox();
      assert.ok(bar.width > PROJECTOR.viewport.width / 2 && bar.height > 30, JSON.stringify(bar));
    });
  }),
);
