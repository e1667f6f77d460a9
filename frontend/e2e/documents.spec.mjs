// Ordinary slips in the sandbox and in the plan editor lose nothing.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { until } from "../../worker/tests/support.mjs";
import { OFFLINE } from "./errors.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";
import { button, choose, createRoom, download, loadPlan, sees } from "./presenting.mjs";
import { DEPOSIT, editorOf, fillStorage, openLibrary, runAll } from "./sandbox-page.mjs";

const browser = browserForTests();

const INVOICES = `title "Invoices" # incident 7
clients A
lease lock
resource ledger

# The job's first run.
step run "A bills"
  A acquire lock ttl=1h
  A write ledger balance=49
`;
const PAYROLL = 'title "Payroll"\nclients Cron\naccount alice\nstep open "Opens"\nCron open alice balance=5\n';

const shows = (field, text) => until(async () => (await field.inputValue()) === text, text);
const title = (page) => page.getByLabel("Workshop title");

async function runScript(page, text) {
  await editorOf(page).fill(text);
  await runAll(page);
  await page.locator("[data-testid=badge][data-state=live]").waitFor();
}

test("a scenario that was pasted over, edited or deleted comes back after a reload", () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${DEPOSIT}`);
    await runScript(page, INVOICES);
    await runScript(page, INVOICES.replace("49", "50"));
    await runScript(page, PAYROLL);
    await sees(page, "Saved as a new scenario");
    await openLibrary(page);
    await button(page, "Delete Invoices (A bills)").click();
    await page.reload();

    await openLibrary(page);
    await page.getByText("Deleted (1)").click();
    await page.getByText("1 earlier version").click();
    await assertAccessible(page, "earlier versions");
    await button(page, "Restore “Invoices (A bills)”").last().click();
    await shows(editorOf(page), INVOICES);
    await page.getByTestId("saved").getByText("Saved").waitFor();
  }));

test("an export and a link keep the comments and an unfinished line, and an image has the run", () =>
  browser.visit({}, async (page, context) => {
    await page.goto(`/lab#${DEPOSIT}`);
    await runScript(page, INVOICES);
    await editorOf(page).fill(`${INVOICES}  A relase lo`);
    const expected = `${INVOICES}  A relase lo`;
    await shows(editorOf(page), expected);

    await page.getByTestId("share").click();
    await page.getByText("Export or embed").click();
    assert.equal(await download(page, "Script"), expected);
    const recipient = await context.newPage();
    await recipient.goto(await until(() => page.getByTestId("link-text").inputValue()));
    await shows(editorOf(recipient), expected);
    await recipient.getByTestId("script-problem").getByText("Line 10").waitFor();

    await sees(page, "The other exports have the run in the diagram");
    const image = {
      name: "run.svg",
      mimeType: "image/svg+xml",
      buffer: Buffer.from(await download(page, "SVG image")),
    };
    await openLibrary(recipient);
    await recipient.locator("input[type=file]").setInputFiles(image);
    await shows(editorOf(recipient), INVOICES);
  }));

test("a plan's file has a title that was just typed, and an offline edit reaches the room after a reload", () =>
  browser.visit({ networkErrors: OFFLINE }, async (page, network) => {
    const url = await createRoom(page);
    await loadPlan(page, "slide: One\nslide: Two");
    await button(page, "Edit plan").click();
    await sees(page, "Saved in this room, with a copy");
    await network.setOffline(true);
    await sees(page, "Not connected");
    await title(page).pressSequentially("Late night");
    assert.match(await download(page, "Save as a file"), /^plan: Late night\n/);
    await button(page, "Remove").first().click();
    await sees(page, "The room gets it when you reconnect");
    await page.goto("about:blank");

    await network.setOffline(false);
    await page.goto(`${url}#present`);
    await page.getByRole("heading", { name: "Late night" }).waitFor();
    await sees(page, "1 stop,");
    await button(page, "Edit plan").click();
    await button(page, "Undo").click();
    await sees(page, "2. Two");
  }));

test("a deleted room's plan and a canceled stop can be restored in another tab's talk", () =>
  browser.visit({ networkErrors: [404] }, async (page, context) => {
    await createRoom(page);
    await loadPlan(page, "plan: Locks\nslide: One");
    await button(page, "Edit plan").click();
    await button(page, "Add question").click();
    await page.getByRole("textbox", { name: "Question", exact: true }).fill("Half a thought");
    await button(page, "Cancel").click();
    await button(page, "Close").click();
    page.once("dialog", (dialog) => dialog.accept());
    await choose(page, "Delete room");
    await page.waitForURL(/\/room$/);

    const talk = await context.newPage();
    await talk.goto("/room/talk");
    await button(talk, "Create or load a plan").click();
    await talk.getByText("Saved plans and earlier versions").click();
    await button(talk, "Locks").click();
    await shows(title(talk), "Locks");
    await talk.getByText("Unfinished stops").click();
    await talk.getByText("Deleted (1)").click();
    await assertAccessible(talk, "saved plans");
    await button(talk, "Restore “Half a thought”").click();
    await shows(talk.getByRole("textbox", { name: "Question", exact: true }), "Half a thought");
  }));

test("text that was pasted over in a stop's form can be restored after Save stop", () =>
  browser.visit({}, async (page) => {
    await createRoom(page);
    await loadPlan(page, "slide: One");
    await button(page, "Edit plan").click();
    await button(page, "Add slide").click();
    for (const text of ["A title that took some thought", "Pasted"]) {
      await page.getByLabel("Title", { exact: true }).fill(text);
    }
    await button(page, "Save stop").click();
    const stops = page.locator("details", { hasText: "Unfinished stops" });
    for (const summary of ["Unfinished stops", "Deleted (1)", "1 earlier version"])
      await stops.getByText(summary).click();
    await button(page, "Restore “A title that took some thought”").click();
    await shows(page.getByLabel("Title", { exact: true }), "A title that took some thought");
  }));

test("an edit of the demo's plan is there in another tab, and at the next start", () =>
  browser.visit({}, async (page, context) => {
    const other = await context.newPage();
    for (const tab of [page, other]) await tab.goto("/room/demo");
    await choose(page, "Edit plan");
    await title(page).fill("Our own demo");
    await sees(page, "Saved in this browser.");
    await other.getByRole("heading", { name: "Our own demo" }).waitFor();
    await page.goto("/room");
    await button(page, "Start the 10-minute demo").click();
    await page.getByRole("heading", { name: "Our own demo" }).waitFor();
  }));

test("with full storage, a talk's plan is not called saved, and a presenter keeps the room", WEEKLY, () =>
  browser.visit({}, async (page) => {
    await page.goto("/room/talk");
    await button(page, "Create or load a plan").click();
    for (const storage of ["localStorage", "sessionStorage"]) await page.evaluate(fillStorage, storage);
    await title(page).fill("No space");
    await sees(page, "This plan is not saved");
    assert.equal(await page.getByText("Saved in this").count(), 0);

    page.once("dialog", (dialog) => dialog.accept());
    await createRoom(page);
    await sees(page, "only this tab has the room's key");
    await page.reload();
    await sees(page, "Choose a lesson");
  }),
);
