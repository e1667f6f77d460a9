// "Break it for me": searches in the page, replays on real objects.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { BreakPage, assertAccessible, assertAccessibleInBothThemes, browserForTests } from "./pages.mjs";

const browser = browserForTests({ optimizeWasm: true });

const drawn = (search, text) => search.result.locator(".stage-drawing").getByText(text).first().waitFor();

test("one rule off is broken, and real objects break the same way", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open();
    assert.equal(await search.rule("write_once_decision").isChecked(), false);
    await drawn(search, "decision reversed to COMMIT");
    assert.doesNotMatch(await page.getByRole("main").innerText(), /_/, "every rule has a name in plain words");
    assert.match(await search.result.innerText(), /Counterexample in 6 steps[^]*made and then reversed[^]*Violated: stability/);
    assert.equal(await search.schedule.count(), 6);
    await assertAccessibleInBothThemes(page, "found");

    const lesson = await search.replay();
    for (let step = 1; step < 6; step += 1) {
      await lesson.run();
      assert.match(await lesson.badge.innerText(), /LIVE/);
      assert.equal(await lesson.broken.count(), 0, `nothing is broken in step ${step}`);
    }
    await lesson.run();
    assert.match(await lesson.invariants(), /stability: violated/);
    assert.equal(await page.getByTestId("trouble").count(), 0);
    await lesson.run();
    assert.ok(await lesson.debrief.isVisible());
  }));

test("a reload keeps every rule on, and the page searches the model that the model tests count", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open();
    await search.rule("write_once_decision").check();
    await page.reload();
    assert.ok(await search.rule("write_once_decision").isChecked());
    await page.getByRole("button", { name: "Leases and fencing" }).click();
    assert.equal(await search.search(), "clean");
    assert.match(await search.result.innerText(), /all 22,936 states/);
  }));

test("a search tells how far it is, and what it has shown when it is stopped", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?callers=3&crashes=2&accounts=3&losses=2");
    await search.button.click();
    await search.result.getByText(/[1-9],\d{3} states/).waitFor();
    await page.getByRole("button", { name: "Stop checking" }).click();
    await page.locator("[data-testid=result][data-state=gave-up]").waitFor();
    assert.match(await page.getByTestId("result").innerText(), /No schedule of fewer than \d+ steps violates an invariant/);
    assert.equal(await search.button.innerText(), "Check all schedules");
  }));

test("the largest search stops at its memory budget, and says that it is incomplete", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?callers=3&crashes=2&alarms=3&failures=2&losses=2&duplicates=2&inquiries=2&accounts=3");
    assert.equal(await search.search(), "gave-up");
    assert.match(await search.result.innerText(), /Search incomplete[^]*used up its memory budget/);
  }));

for (const query of ["?rules=repaired", "?about=lease"]) {
  test(`with any one rule off, the default bounds of ${query} reach a verdict`, WEEKLY, () =>
    browser.visit({}, async (page) => {
      const search = new BreakPage(page);
      await search.open(query);
      const boxes = page.locator("[data-rule]").getByRole("checkbox", { includeHidden: true });
      const nRules = await boxes.count();
      assert.ok(nRules >= 12, `${nRules} rules`);
      for (let index = 0; index < nRules; index += 1) {
        await search.open(query);
        await boxes.nth(index).dispatchEvent("click");
        assert.match(await search.search(), /clean|broken/, page.url());
      }
    }));
}

test("the address holds the plan, and a number out of range is put right", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?off=abort_tombstone,nonsense&crashes=0&losses=99");
    assert.equal(await search.rule("abort_tombstone").isChecked(), false);
    assert.equal(await search.rule("typed_acks").isChecked(), true);
    assert.equal(await search.bound("Coordinator crashes").inputValue(), "0");
    assert.equal(await search.bound("Lost messages").inputValue(), "0");
    await search.bound("Lost messages").fill("77");
    await search.bound("Lost messages").press("Tab");
    assert.equal(await search.bound("Lost messages").inputValue(), "2");
    await page.reload();
    assert.equal(await search.bound("Lost messages").inputValue(), "2");
    assert.equal(await search.rule("abort_tombstone").isChecked(), false);
    assert.equal(await search.search(), "broken");
    assert.match(await search.result.innerText(), /no orphaned reservations/);
  }));

/** A schedule on real objects, up to two messages that wait for a person. */
async function messagesThatWait(page) {
  const search = new BreakPage(page);
  await search.open("?off=write_once_decision");
  await search.search();
  const lesson = await search.replay();
  await lesson.run();
  await areHeld(page, 2);
  return { lesson, tray: lesson.diagram };
}

/** Waits until this many messages can be delivered. */
const areHeld = (page, n) => page.waitForFunction((n) => document.querySelectorAll(".held-controls").length === n, n);

test("a waiting message is delivered, doubled and dropped by hand", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const { lesson, tray } = await messagesThatWait(page);
    await tray.getByRole("button", { name: /^More actions: Coordinator to Bob/ }).click();
    await tray.getByRole("button", { name: "Duplicate: PREPARE -$10 from Coordinator to Bob" }).click();
    await areHeld(page, 3);
    await tray.getByRole("button", { name: "Drop: PREPARE -$10 from Coordinator to Bob" }).last().click();
    await areHeld(page, 2);
    await tray.getByRole("button", { name: "Deliver: PREPARE +$10 from Coordinator to Alice" }).click();
    await tray.getByRole("button", { name: "Deliver: YES from Alice to Coordinator" }).waitFor();
    assert.match(await lesson.tables(), /prepared/);
    await assertAccessible(page, "messages that wait");
  }));

test("whatever moment a button is pressed at, it does what it says", () =>
  browser.visit({}, async (page) => {
    const { tray } = await messagesThatWait(page);
    await tray.getByRole("button", { name: /^More actions: Coordinator to Bob/ }).click();
    // The first press comes while the page is idle, and each later one while a request is in flight.
    const duplicate = () => tray.getByRole("button", { name: "Duplicate: PREPARE -$10 from Coordinator to Bob" }).first().click();
    let nPresses = 1;
    await page.route("**/api/labs/**", async (route) => {
      if (route.request().method() === "POST" && nPresses < 8) {
        nPresses += 1;
        await duplicate();
      }
      await route.continue();
    });
    await duplicate();
    await areHeld(page, 10);
  }));

test("what else is asked breaks the rules about money and legs", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?off=reserve_holds&crashes=0&callers=1");
    await page.getByLabel("Special case").selectOption("second");
    assert.match(page.url(), /also=second/);
    assert.equal(await search.search(), "broken");
    assert.match(await search.result.innerText(), /no overdraft/);
  }));

test("a lease's counterexample is drawn, and survives a reload", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open();
    await page.getByRole("button", { name: "Leases and fencing" }).click();
    await search.rule("renew_proves_grant").uncheck();
    assert.match(page.url(), /about=lease&off=renew_proves_grant&clients=renew/);
    await assertAccessible(page, "the form about a lease");
    assert.equal(await search.search(), "broken");
    assert.match(await search.result.innerText(), /no lost updates/);
    await page.reload();
    assert.equal(await search.rule("renew_proves_grant").isChecked(), false);
    await drawn(search, /renew/);
  }));

test("three-phase commit outlives its coordinator, and no late message", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open();
    await page.getByRole("button", { name: "3PC and Paxos Commit" }).click();
    await assertAccessible(page, "the form about a silent coordinator");
    assert.equal(await search.search(), "clean");
    await page.getByLabel("An alarm can fire while a message is still in flight").check();
    assert.match(page.url(), /about=silence&protocol=three-phase&late=yes/);
    assert.equal(await search.search(), "broken");
    assert.match(await search.result.innerText(), /money conserved/);
    await drawn(search, /ABORT|abort/);
  }));

test("Back, Forward and reload keep the result and the replay", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?off=write_once_decision");
    await search.search();
    const readResult = () => drawn(search, "alarm fires").then(() => search.result.locator("h2, p:visible, li").allInnerTexts());
    const result = await readResult();
    const lesson = await search.replay();
    await lesson.run();
    await page.goBack();
    assert.deepEqual(await readResult(), result);
    await page.goForward();
    await lesson.ready();
    await page.goBack();
    await page.getByTestId("to-workbench").click();
    await page.getByTestId("scene-title").waitFor();
    await page.goBack();
    assert.deepEqual(await readResult(), result);
    await page.reload();
    assert.deepEqual(await readResult(), result);
    await (await search.replay()).runToEnd();
    await page.getByRole("link", { name: "Search again" }).click();
    assert.equal(await search.rule("write_once_decision").isChecked(), false);
  }));

test("the result and the replay name only the disabled rules that matter", () =>
  browser.visit({}, async (page) => {
    const search = new BreakPage(page);
    await search.open("?rules=published&on=atomic_phase_and_alarm&breaks=nobody-is-stuck");
    assert.equal(await page.getByLabel("Invariant to check").inputValue(), "termination");
    await search.search();
    const cause = page.getByText("Cause: “Alarm before the vote” is off.");
    await cause.waitFor();
    await search.replay();
    await cause.waitFor();
  }));
