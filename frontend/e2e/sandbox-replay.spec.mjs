// The sandbox's fixes and Undo, and the texts and sizes that must survive sharing.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { entries } from "./faults.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";
import { isUncovered } from "./rows.mjs";
import {
  DEPOSIT,
  addStep,
  editorOf,
  openExample,
  openFaults,
  openLibrary,
  runAll,
  savedScenarios,
} from "./sandbox-page.mjs";

const browser = browserForTests();
const SCRIPTS = `/lab#${DEPOSIT}`;

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const caption = (page, text) => page.locator(".stage-caption").getByText(text).waitFor();
const saved = async (page) => (await savedScenarios(page)).map(([latest]) => latest);

/** Waits until the last line of the outcome has this text. */
const outcome = (page, text) =>
  page.getByRole("region", { name: "Outcome" }).getByRole("heading").getByText(text).waitFor();

async function runScript(page, text) {
  await page.goto(SCRIPTS);
  await editorOf(page).fill(text);
  await runAll(page);
}

test("Undo takes back a fix and a new step", () =>
  browser.visit({}, async (page) => {
    await openExample(page, /^A clock that jumps/);
    await press(page, "Fencing tokens");
    await outcome(page, "No damage");
    await assertAccessible(page, "a fix");
    await addStep(page, "B read ledger balance");
    await caption(page, "Client B reads balance = 120");
    await page.waitForURL(/step=4/);
    assert.equal((await saved(page)).length, 1);
    await press(page, "Undo");
    await outcome(page, "No damage");
    assert.doesNotMatch((await saved(page))[0], /step typed/);
    await press(page, "Undo");
    await outcome(page, "B's $20 is lost");

    await openLibrary(page);
    await press(page, "Save the open scenario");
    await page.getByTestId("own-scenes").getByText("On screen").waitFor();
    assert.match((await saved(page))[0], /clock A -20s/);
  }));

test("a released slider link runs live with its own durations", () =>
  browser.visit({}, async (page) => {
    const links = readFileSync(new URL("../core/src/analysis/what_if/released_links.txt", import.meta.url), "utf8");
    await page.goto(links.match(/^\/lab#.*/m)[0]);
    await runAll(page);
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await outcome(page, "B's $20 is lost");
    await page.locator("#stage svg").getByText("40 s skipped").first().waitFor();
  }));

test("a scenario of your own is replayed without its safeguard, and with it again", () =>
  browser.visit({}, async (page) => {
    await openExample(page);
    await openFaults(page);
    await entries(page, "Write with a stale token").click();
    await press(page, "Replay without fencing tokens");
    await outcome(page, "B's $20 is lost");
    await press(page, "Fencing tokens");
    await outcome(page, "No damage in this run");
    await caption(page, /with token 1 is rejected/);
  }));

const RETRY = `clients App
shard stripe
step retry "App retries a charge"
drop reply to App
App apply stripe charged+=49
App apply stripe charged+=49
`;

test("a script without a purpose offers a rule, which then judges its live run", () =>
  browser.visit({}, async (page) => {
    await runScript(page, RETRY);
    await press(page, "Add a rule");
    const editor = editorOf(page);
    assert.match(await editor.inputValue(), /\nrule ".*" stripe.charged = 98 at end\n$/);
    await editor.fill(`${RETRY}rule "One charge" stripe.charged = $49 at end`);
    await runAll(page);
    await outcome(page, "Rule broken: One charge");
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await caption(page, /^App added \$49 to stripe.charged, got no response and added \$49 .* is \$98/);
    await page.locator("#stage svg").getByText("rule broken: One charge").waitFor();
    await assertAccessible(page, "a broken rule");

    // A refund repairs the result, and a replay of the longer script agrees.
    await addStep(page, "App apply stripe charged+=-49");
    const kept = page.getByTestId("stake").getByText("✓ One charge");
    await kept.waitFor();
    await page.waitForURL(/step=2/);
    await page.reload();
    await kept.waitFor();
  }));

test("a failed assertion and a failed command name their lines", () =>
  browser.visit({}, async (page) => {
    await runScript(page, `${RETRY}expect stripe.charged=49`);
    await page
      .getByText(/Line 7: Field charged/)
      .first()
      .waitFor();
    await editorOf(page).fill(`${RETRY}\nresume App`);
    await runAll(page);
    await page
      .getByText(/Line 8: /)
      .first()
      .waitFor();
  }));

test("quotes and backticks stay as they were typed", () =>
  browser.visit({}, async (page) => {
    await runScript(page, 'title "The ""safe"" lock"\nclients A\nlease l\nstep s "S"\nA acquire l ttl=1h');
    await page.getByRole("heading", { name: 'The "safe" lock' }).waitFor();
    await addStep(page, 'A force-release l token=1 reason="one `two` three `"');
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
    await page.goto(SCRIPTS);
    await page.getByLabel("Import a file").setInputFiles(await image.path());
    await page.getByRole("heading", { name: "Long" }).waitFor();
  }));

test("on a laptop, a fault's result and its replays are in view beside the list of faults", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    await openExample(page, "A deposit");
    await openFaults(page);
    await entries(page, "Write with a stale token").click();
    await page.getByRole("group", { name: "Choose the next fault" }).waitFor();
    for (const name of ["Replay without fencing tokens", "Run again"]) {
      await page.waitForFunction(isUncovered, await page.getByRole("button", { name }).elementHandle());
    }
  }));
