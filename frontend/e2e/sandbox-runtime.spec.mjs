// Where the sandbox runs a scenario, and how it keeps the user's work.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { entries, watchLabs } from "./faults.mjs";
import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";
import {
  DEPOSIT,
  editorOf,
  fillStorage,
  fragmentOf,
  openExample,
  openFaults,
  openLibrary,
  runAll,
  savedScenarios,
  selectFromMore,
} from "./sandbox-page.mjs";

const browser = browserForTests();

const badge = (page, state) => page.locator(`[data-testid=badge][data-state=${state}]`).waitFor();
const caption = (page, text) => page.locator(".stage-caption").getByText(text).waitFor();
const press = (page, name) => page.getByRole("button", { name }).click();
const saved = async (page) => (await savedScenarios(page)).map(([latest]) => latest);

async function run(page, title) {
  await openFaults(page);
  await entries(page, title).click();
  await new LessonPage(page).ready();
}

test("a shared link creates no lab until the visitor acts, and the More menu switches runtimes", () =>
  browser.visit({}, async (page) => {
    const labs = watchLabs(page);
    const requests = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto("/lab#lesson=the-paused-holder&variant=strict&step=others");
    await entries(page, "Resume A").waitFor();
    await badge(page, "simulated");
    assert.deepEqual(
      requests.filter((url) => url.includes("/api/")),
      [],
    );
    await page.getByTestId("next").click();
    await badge(page, "live");
    await caption(page, /is rejected/);
    await selectFromMore(page, "Simulate");
    await badge(page, "simulated");
    await run(page, "Crash the ledger");
    assert.equal(labs.length, 1);
    await selectFromMore(page, "Switch to a live lab");
    await badge(page, "live");
    await caption(page, /crashes and stays down/);
  }));

const problem = (status, type, reason) => (route) =>
  route.fulfill({ status, json: { type: `urn:fencepost:problem:${type}`, status, reason } });

for (const [cause, error, respond, explanation] of [
  ["offline", "ERR_FAILED", (route) => route.abort(), /The server did not respond/],
  ["without the access code", 401, problem(401, "access-code"), /need an access code/],
  ["over budget", 429, problem(429, "used-up", "budget"), /reached its daily budget/],
]) {
  test(`${cause}, the sandbox simulates the first action and says why`, () =>
    browser.visit({ networkErrors: [error] }, async (page) => {
      await page.route("**/api/labs", respond);
      await openExample(page);
      await run(page, "Write with a stale token");
      await caption(page, /with token 1 is rejected/);
      await badge(page, "simulated");
      await page.getByRole("status").getByText(explanation).waitFor();
    }));
}

test("a coordinator can be crashed and restarted from the list of faults", () =>
  browser.visit({}, async (page) => {
    await page.goto(
      `/lab#${fragmentOf("clients A\naccount alice bob\nA open alice balance=100\nA open bob balance=100")}`,
    );
    await run(page, "Crash the coordinator before Bob");
    await caption(page, /Bob voted yes/);
    await run(page, "Restart");
    await caption(page, /Transfer tx-1 is complete/);
    await new LessonPage(page).showsBalances({ alice: 70, bob: 130 });
  }));

test("two tabs that edit one scenario keep both versions", () =>
  browser.visit({}, async (page, context) => {
    await openExample(page);
    await page.waitForURL(/step=0/);
    await run(page, "Lose a response");
    await page.waitForURL(/step=1/);
    const second = await context.newPage();
    await second.goto(page.url());
    await run(second, "Crash the ledger");
    await page.keyboard.press("Escape");
    await openLibrary(page);
    await page.getByTestId("own-scenes").getByText("Crash the ledger").waitFor();
    await page.keyboard.press("Escape");
    await second.close();
    await run(page, "Pause A until");
    await page.getByText("another tab changed the original").waitFor();
    const steps = (await saved(page)).map((script) => script.match(/(?<=^step \S+ ")\w+/gm));
    assert.deepEqual(steps, [
      ["Lose", "Pause"],
      ["Lose", "Crash"],
    ]);
  }));

test("an action in the middle of a script makes a copy", () =>
  browser.visit({}, async (page) => {
    await openExample(page);
    await page.waitForURL(/step=0/);
    await press(page, "Pause A");
    await page.waitForURL(/step=1/);
    await run(page, "Crash the ledger");
    await page.waitForURL(/step=2/);
    const [original] = await saved(page);

    await page.goto(page.url().replace("step=2", "step=1"));
    await page.getByText("You are at step 1 of 2").waitFor();
    await press(page, "Pause B");
    await page.getByText("Saved as a copy").waitFor();
    const [copy, kept] = await saved(page);
    assert.deepEqual(kept, original);
    assert.match(copy, /pause A\s+step .*\s+pause B\s*$/);
  }));

test("a script with an error survives a reload, and so does Undo", () =>
  browser.visit({}, async (page) => {
    const editor = editorOf(page);
    await page.goto(`/lab#${DEPOSIT}`);
    const original = await editor.inputValue();
    await editor.field.press("ControlOrMeta+End");
    await page.keyboard.type("lea");
    await page.reload();
    assert.equal(await editor.inputValue(), `${original}lea`);
    await page.getByTestId("script-problem").getByText("Line").waitFor();
    await press(page, "Undo");
    await until(async () => (await editor.inputValue()) === original);
  }));

test("Undo brings back replaced text on its first press, also after Ctrl+Z", () =>
  browser.visit({}, async (page) => {
    const editor = editorOf(page);
    const shows = (text) => until(async () => (await editor.inputValue()) === text, text);
    await page.goto(`/lab#${DEPOSIT}`);
    await editor.fill("clients A # mine");
    await press(page, "New model");
    await page.getByRole("heading", { name: "New model" }).waitFor();
    await press(page, "Undo");
    await shows("clients A # mine");

    await editor.fill("clients B");
    // Moving the cursor ends the editor's own undo step.
    for (const key of ["Home", "End"]) await editor.field.press(key);
    await page.keyboard.type(" C");
    await shows("clients B C");
    await page.keyboard.press("ControlOrMeta+z");
    await shows("clients B");
    await press(page, "Undo");
    await shows("clients B C");
    await press(page, "Undo");
    await shows("clients B");
    await press(page, "Undo");
    await shows("clients A # mine");
    assert.ok((await savedScenarios(page)).flat().includes("clients B"), "what Undo takes back is a version");
  }));

test("a comment outlasts a run, a recorded fault and a reload", () =>
  browser.visit({}, async (page) => {
    const editor = editorOf(page);
    await page.goto(`/lab#${DEPOSIT}`);
    await page.waitForURL(/step=2/);
    const typed = `${await editor.inputValue()}  A read ledger balance # why\n`;
    await editor.fill(typed);
    await runAll(page);
    await page.locator("#stage svg").getByText("read: $120").waitFor();
    await run(page, "Lose a response");
    await page.waitForURL(/step=3/);
    assert.match(await editor.inputValue(), /# why\s+step \S+ "Lose a response"/);
    await press(page, "Undo");
    await page.waitForURL(/step=2/);
    await page.reload();
    assert.equal(await editor.inputValue(), typed);
  }));

test("a full storage is reported, and only the user erases a scenario", () =>
  browser.visit({}, async (page) => {
    const list = [0, 1].map((id) => ({ id, script: `title "Old ${id}"\n#${"-".repeat(2000)}` }));
    const old = () => page.evaluate(() => JSON.parse(localStorage["fencepost.scenes"]));
    await page.goto(`/lab#${DEPOSIT}`);
    await page.evaluate((text) => localStorage.setItem("fencepost.scenes", text), JSON.stringify(list));
    await page.evaluate(fillStorage, "localStorage");
    await openExample(page);
    await run(page, "Crash the ledger");
    await page
      .getByTestId("not-saved")
      .getByText(/storage is full/)
      .waitFor();
    assert.equal(await page.getByTestId("saved").innerText(), "");
    assert.deepEqual(await old(), list);

    await page.getByTestId("break").click();
    const dismissed = page.waitForEvent("dialog").then((dialog) => dialog.dismiss());
    await press(page, "New model");
    await dismissed;
    await openLibrary(page);
    page.once("dialog", (dialog) => dialog.accept());
    await press(page, /^Delete Old 0$/);
    await page.getByTestId("not-saved").waitFor({ state: "detached" });
    assert.match((await saved(page))[0], /crash ledger/);
    assert.deepEqual(await old(), list.slice(1));
  }));

test("a fault that is pressed during a step says that it is queued, and then runs", () =>
  browser.visit({}, async (page) => {
    const held = Promise.withResolvers();
    await page.route("**/write", held.resolve, { times: 1 });
    await openExample(page, "A paused holder, without fencing");
    await new LessonPage(page).startOver();
    await new LessonPage(page).ready();
    await page.getByTestId("next").click();
    await openFaults(page);
    const write = await held.promise;
    await entries(page, "Crash the ledger").click();
    const notice = page.getByText("Your action is queued");
    await notice.waitFor();
    await write.continue();
    await caption(page, /crashes and stays down/);
    assert.equal(await notice.count(), 0);
  }));

const LEASED = 'clients A\nlease l\nstep s "S"\nA acquire l ttl=30s\n';
/** The coordinator resends COMMIT for as long as Bob is cut off. */
const RESENDING = `clients App\naccount alice bob\ntransaction t\nstep s "S"
App open alice balance=100\nApp open bob balance=100\nunreachable bob commit\nunreachable t inquire
start App run t alice-30 bob+30\n`;

for (const [name, script] of [
  ["on real time", `${LEASED}wait 400h`],
  ["with a watchdog", `time held\n${LEASED}A watchdog l\n${"wait 30s\n".repeat(60)}`],
]) {
  test(`a link to a long wait ${name} opens at its end`, () =>
    browser.visit({}, async (page) => {
      await page.goto(`/lab#${fragmentOf(`${script}\nnote "The wait is over"`)}`);
      await page.getByRole("region", { name: "Diagram" }).getByText("The wait is over").first().waitFor();
      await badge(page, "simulated");
    }));
}

test("a simulation that takes long shows its progress and the editor, and can be canceled", WEEKLY, () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${fragmentOf(`time held\n${LEASED}A watchdog l\n${"wait 10min\n".repeat(1_000)}`)}`);
    await page.getByText(/Simulating… [\d,]+ events so far/).waitFor();
    assert.ok(await editorOf(page).field.isVisible());
    await press(page, "Cancel");
    await page.getByRole("alert").getByText("The run stopped. You canceled it.").waitFor();
    assert.equal(await page.getByText("Simulating…").count(), 0);
  }),
);

test("alarms that never stop end a simulation at its limit", WEEKLY, () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${fragmentOf(`${RESENDING}wait 10000h`)}`);
    await page.getByRole("alert").getByText("Alarms logged more than 20,000 events").waitFor({ timeout: 120_000 });
  }),
);
