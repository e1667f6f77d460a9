// The running system in real time. frontend/core/src/engine/running/tests has its logic.

import assert from "node:assert/strict";
import { test } from "node:test";

import { watchLabs } from "./faults.mjs";
import { goBackAndReload } from "./history.mjs";
import { assertAccessibleInBothThemes, browserForTests, rowsIn } from "./pages.mjs";
import { LAPTOP, PHONE, RunningPage, isOnScreen } from "./running-page.mjs";
import { editorOf } from "./sandbox-page.mjs";

const browser = browserForTests();
const OVERTAKEN = "#run=1.lock.100.A.B.A.halt-A.expire.B.B.B.B";

const visit = (options, run) => browser.visit(options, (page) => run(new RunningPage(page), page));

test("a pause loses a deposit, and fencing tokens reject the same stale write", () =>
  visit(LAPTOP, async (system, page) => {
    await system.open();
    await system.press("Pause A before it writes", "B has finished a deposit");
    await system.press("Resume A", "B's $20 is lost: $95 instead of $115");
    assert.deepEqual((await rowsIn(system.diagram)).slice(-2), ["A to Ledger: write $95", "Ledger: B's $20 is lost"]);
    await page.getByRole("region", { name: "Code" }).getByText("loses money").waitFor();
    await system.report.getByText("Details").click();
    await system.press("Fix it with a fencing token", "The ledger rejects A's stale write");
    assert.match(await system.report.innerText(), /Before:\s+B's \$20 is lost/);
    assert.match(await system.badge.innerText(), /LIVE/);
    await Promise.all([system.report, system.diagram].map(isOnScreen));
    await page.getByRole("button", { name: /^A to Ledger: write/ }).click();
    await page.getByRole("tabpanel", { name: "Requests" }).getByText("high_water_mark").first().waitFor();
    await system.press("Undo", "Next: try a fencing token");
  }));

test("a resent request is drawn at once, and moves no lane", () =>
  visit(LAPTOP, async (system, page) => {
    await system.open();
    await system.sendStaleToken();
    await page.getByRole("button", { name: /^A to Ledger: write/ }).click();
    await system.button("Edit and resend").click();
    const body = page.getByLabel("Request body (JSON)");
    await body.fill((await body.inputValue()).replace('"token": 1', '"token": 2'));
    await body.press("Control+Enter");
    await system.diagram.getByRole("button", { name: /^Inspector to Ledger: write \$95/ }).waitFor();
    const card = (name) => system.diagram.getByRole("img", { name: new RegExp(`^${name}`) }).last();
    await card("Ledger: .*95").waitFor();
    const [ledger, b] = await Promise.all(["Ledger", "client B"].map((name) => card(name).boundingBox()));
    assert.ok(ledger.x < b.x);
  }));

test("a crashed coordinator leaves money in doubt until it restarts", () =>
  visit(PHONE, async (system) => {
    await system.open("/lab#table");
    await system.button("Two-phase commit").tap();
    await system.button("Crash the coordinator after the decision").tap();
    await system.says("$30 is stuck in doubt");
    await Promise.all(
      [system.report, system.diagram.getByRole("img", { name: /^Coordinator: / }).last()].map(isOnScreen),
    );
    await isOnScreen(system.diagram.getByText("logs COMMIT"));
    await system.press("Let Bob spend $110", "only $100 is available");
    await system.press("Restart the coordinator", "Alice paid Bob $30");
    assert.match(await system.badge.innerText(), /LIVE/);
  }));

test("a missing vote aborts after a countdown, by keyboard", () =>
  visit({}, async (system, page) => {
    await system.open("/lab#run=1.transfer.100");
    await system.button("More faults for Bob").press("Enter");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await system.button("More faults for Bob").and(page.locator(":focus")).waitFor();
    await system.says(/ABORT in \d s/);
    await system.says("Bob's vote was missing at the timeout");
  }));

test("a press is acknowledged during a request, and a stopped run's lock keeps its TTL", () =>
  visit({}, async (system, page) => {
    await system.open("/lab#table");
    const held = Promise.withResolvers();
    await page.route("**/acquire", held.resolve);
    await system.button("Step A: acquire").click();
    const acquire = await held.promise;
    await system.button("Pause B").dblclick();
    await system.button("Pause B").and(page.locator("[data-pressed]")).waitFor();
    await acquire.continue();
    await page.waitForURL("/lab#run=2.lock.100.-5.20.30.40.A.halt-B.end");
    await system.diagram.getByText("30 s left").waitFor();
  }));

test("a run's record serves a link, Undo, a reload and a script, and its next move is live", () =>
  visit({ networkErrors: [404] }, async (system, page) => {
    const labs = watchLabs(page);
    await system.open(`/lab${encodeURIComponent(`${OVERTAKEN}>`)}`);
    await system.says("B has finished a deposit");
    assert.deepEqual(labs, []);
    await system.press("Resume A", "is lost: $105 instead of $125");
    assert.match(await system.badge.innerText(), /LIVE/);
    await assertAccessibleInBothThemes(page, "a lost update");
    await system.press("Undo", "B has finished a deposit");
    await system.press("Resume A", "is lost");
    await page.reload();
    await system.says("is lost");
    assert.match(await system.badge.innerText(), /SIMULATED/);
    await page.getByRole("link", { name: "Edit as script" }).click();
    assert.match(await editorOf(page).inputValue(), /resume A/);
    // The link reloads the page. Until then, the script's own report has the same words.
    await Promise.all([page.waitForEvent("load"), page.getByRole("link", { name: "Table of fixes" }).click()]);
    await system.says("is lost");
    await goBackAndReload(page);
    assert.match(await editorOf(page).inputValue(), /resume A/);
    assert.equal(labs.length, 2);
    await system.open("/#run=1.lock.100.jump");
    await page.getByText("unknown move “jump”").waitFor();
  }));

test("an open page costs nothing, and a run stops without input and in a hidden tab", () =>
  visit({}, async (system, page) => {
    const requests = [];
    page.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
    await page.clock.install();
    await system.open("/#run=1.one-object.100");
    await page.clock.runFor(10_000);
    // Requests are reported in order, so any that a timer sent has been reported before this one.
    await page.evaluate(() => fetch("/search.json").then((response) => response.text()));
    assert.deepEqual(requests, []);
    await system.button("Run").click();
    await page.waitForURL(/\.A\.B/);
    await system.says("stopped by itself");
    await system.button("Run").click();
    await system.button("Stop").waitFor();
    await page.evaluate(() => Object.defineProperty(document, "hidden", { value: true }));
    const before = page.url();
    await system.says("stopped by itself");
    assert.ok(page.url().length <= `${before}.A`.length, "only a move in progress finishes");
  }));

test("a lab that fails leads on to a new one, or to the simulator", () =>
  visit({ networkErrors: [400] }, async (system, page) => {
    const labs = watchLabs(page);
    await page.route("**/read", (route) => route.fulfill({ status: 400 }));
    await system.open();
    await system.button("Pause A").click();
    await system.button("Retry").click();
    await system.press("Use the simulator", "B has finished a deposit");
    assert.match(await system.badge.innerText(), /SIMULATED/);
    assert.equal(labs.length, 2);
  }));

const usedUp = (reason) => (route) =>
  route.fulfill({ status: 429, json: { type: "urn:fencepost:problem:used-up", status: 429, reason } });

for (const [cause, fail] of [
  ["a lost request", (route) => route.abort()],
  ["a full lab", usedUp("guest-lab")],
]) {
  test(`after ${cause}, the run continues in a new lab`, () =>
    visit({ networkErrors: ["ERR_FAILED", 429] }, async (system, page) => {
      const labs = watchLabs(page);
      await page.route("**/release", fail, { times: 1 });
      await system.open();
      await system.press("Pause A", "The balance is now $120");
      assert.match(await system.badge.innerText(), /LIVE/);
      assert.deepEqual([labs.length, await page.getByTestId("trouble").count()], [2, 0]);
    }));
}

test("a spent guest budget is said once, above the result, and then only by the badge", () =>
  visit({ ...PHONE, networkErrors: [429] }, async (system, page) => {
    await page.route("**/api/labs", usedUp("guest-budget"));
    await system.open(`/${OVERTAKEN}`);
    await system.press("Resume A", "is lost");
    const notice = await page.getByTestId("trouble").boundingBox();
    assert.ok(notice.y + notice.height <= (await system.report.boundingBox()).y);
    await system.report.getByText("Details").tap();
    await system.press("Try one Durable Object", "landed once");
    assert.equal(await page.getByTestId("trouble").count(), 0);
    await system.badge.tap();
    await page.getByText("have reached their budget").waitFor();
  }));

test("Undo takes back a step, and the next step replays the transfer live", () =>
  visit({}, async (system, page) => {
    await system.open("/#run=2.transfer.100.tx.tx.tx.tx.end");
    for (const [button, n_moves] of [
      [/^Step the coordinator: /, 5],
      [/^Step the coordinator: /, 6],
      ["Undo", 5],
      [/^Step the coordinator: /, 6],
    ]) {
      await system.button(button).click();
      await page.waitForURL(`/#run=2.transfer.100${".tx".repeat(n_moves)}.end`);
      await system.badge.getByText(button === "Undo" ? "SIMULATED" : "LIVE").waitFor();
    }
  }));

test("a request from outside ends the run, instead of falsifying its verdict", () =>
  visit({}, async (system, page) => {
    const labs = watchLabs(page);
    await system.open();
    await system.press("Pause A", /A is (still )?paused/);
    const data = { lease: "lock", token: 0, key: "balance", value: 7 };
    await page.request.post(`${labs[0]}/resources/ledger/write`, { data });
    await system.says("A request from outside changed the lab");
  }));

test("a script that is dropped on the running system opens in the sandbox", () =>
  visit({}, async (system, page) => {
    await system.open("/lab#table");
    await page.evaluate(() => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File(['title "Mine"\nclients A'], "mine.txt"));
      dispatchEvent(new DragEvent("drop", { dataTransfer }));
    });
    await page.getByRole("heading", { level: 1, name: "Mine" }).waitFor();
  }));
