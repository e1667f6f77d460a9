// The search of a user's own model, and its run. lessons/script tests the language.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { watchLabs } from "./faults.mjs";
import { LessonPage, assertAccessible, browserForTests, rowsIn } from "./pages.mjs";
import { button, download } from "./presenting.mjs";
import { publishedLesson } from "./published.mjs";
import { editorOf, fragmentOf, isDrawn, openFaults, runAll, savedScenarios } from "./sandbox-page.mjs";

const browser = browserForTests();
const manual = readFileSync(new URL("../../docs/jobs.md", import.meta.url), "utf8");
const [BROKEN, FIXED_JOB] = [...manual.matchAll(/```ts\n(.*?)```/gs)].map((match) => match[1]);
const FIXED = BROKEN.replace(/async function bill.*?\n}\n/s, FIXED_JOB);
const LARGE = FIXED.replace("B: bill", "B: bill, C: bill").replace(
  "  let draft",
  `${"  await invoice.read();\n".repeat(12)}  let draft`,
);
const BREAKS = "A run with 1 fault breaks “One charge per invoice”.";
const HOLDS = "The rule holds, within these bounds.";

function workbench(page) {
  const result = page.getByTestId("sandbox-verdict");
  const editor = editorOf(page);
  return {
    result,
    editor,
    diagram: page.getByRole("region", { name: "Diagram" }),
    says: (text) => result.getByText(text).waitFor(),
    press: (name) => page.getByRole("button", { name, disabled: false }).click(),
    /** The text of the tab with the run's steps, once it matches. */
    async steps(pattern) {
      await button(page, "Steps").click();
      return until(async () => pattern.test(await editor.inputValue()) && editor.inputValue(), String(pattern));
    },
  };
}

async function open(page, script) {
  await page.goto(`/lab#${fragmentOf(script)}`);
  return workbench(page);
}

test("a failing run is drawn without a lab, and one press plays it live", () =>
  browser.visit({}, async (page) => {
    const labs = watchLabs(page);
    const { editor, diagram, says } = await open(page, BROKEN);
    await says(BREAKS);
    await isDrawn(page);
    await diagram.getByText("charged: $98").first().waitFor();
    await assertAccessible(page, "a failing run");
    assert.deepEqual([labs, await editor.inputValue(), await savedScenarios(page)], [[], BROKEN, []]);
    await runAll(page);
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await new LessonPage(page).settled();
    assert.match((await rowsIn(diagram)).join("\n"), /rule broken: One charge per invoice/);
    assert.equal(await editor.inputValue(), BROKEN);
  }));

test("a fix holds and survives the earlier fault, also after a reload and for the recipient of its link", () =>
  browser.visit({ permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    const { editor, result, says, steps, press } = await open(page, BROKEN);
    await says(BREAKS);
    await editor.fill(FIXED);
    await says(HOLDS);
    await says("survives what broke the last version: a lost response.");
    const run = await steps(/gets no response to its create request/);
    await page.waitForURL(/step=3/);
    await page.reload();
    await says("survives what broke the last version: a lost response.");
    await result.getByText("Details").click();
    assert.match(
      await result.innerText(),
      /every order of 2 clients.*left out lost locks, duplicated.*runs its function again/s,
    );
    await press("Copy as Markdown");
    const markdown = await until(() => page.evaluate(() => navigator.clipboard.readText()));
    assert.match(
      markdown,
      /Before:.*breaks.*```mermaid.*```diff.*\n- +await stripe\.charge.*Verdict:.*holds.*3 faults.*It tried pauses/s,
    );

    await page.getByTestId("share").click();
    const link = await until(() => page.getByTestId("link-text").inputValue());
    await browser.visit({}, async (other) => {
      await other.goto(link);
      const recipient = workbench(other);
      await recipient.says(HOLDS);
      assert.equal(await recipient.editor.inputValue(), FIXED);
      assert.equal(await recipient.steps(/found-1/), run);
      await other.getByTestId("share").click();
      await other.getByText("Export or embed").click();
      assert.equal(await download(other, "Model file"), FIXED);
    });
  }));

test("earlier versions have their verdict, a diff and their run, and can be restored", () =>
  browser.visit({}, async (page) => {
    const { editor, says, press } = await open(page, BROKEN);
    await says(BREAKS);
    await editor.fill(FIXED);
    await says(HOLDS);
    await isDrawn(page);
    await press("Versions");
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("button", { name: BREAKS, pressed: true }).waitFor();
    await dialog.locator("del", { hasText: "await stripe.charge(49)" }).waitFor();
    const [before, now] = [0, 1].map((index) => dialog.locator(".version-runs > section").nth(index));
    await before.getByText("rule broken").first().waitFor();
    await now.getByText("create draft").first().waitFor();
    await assertAccessible(page, "earlier versions");
    await press("Restore that version");
    await says(BREAKS);
    assert.equal(await editor.inputValue(), BROKEN);
  }));

test("the user's titles stay beside the file through later searches, and their errors block none", () =>
  browser.visit({}, async (page) => {
    const { editor, diagram, says, steps, press } = await open(page, BROKEN);
    await says(BREAKS);
    await isDrawn(page);
    await editor.fill((await steps(/A tries again/)).replace("A tries again", "The queue redelivers"));
    await diagram.getByText("The queue redelivers").first().waitFor();
    await button(page, "Model").click();
    await until(async () => (await editor.inputValue()) === BROKEN);
    await editor.fill(BROKEN.replace("A: bill", "C: bill"));
    await diagram.getByText("B tries again").first().waitFor();
    await says(BREAKS);
    await press("Your run");
    await says("of the steps");
    await steps(/The queue redelivers/);
  }));

test("a script's own steps are never replaced, and acting on the search's run makes a copy", () =>
  browser.visit({}, async (page) => {
    const own = `title "Mine"\nmodel\n${BROKEN}end model\n\nstep mine "My step" # mine\n  A next\n`;
    const { editor, diagram, says, press } = await open(page, own);
    await says("That is the search's run. Below is your own.");
    await press("The search's run");
    await diagram.getByText("charged: $98").first().waitFor();
    assert.equal(await editor.inputValue(), own);
    await page.getByTitle("Pause B before this line").first().click();
    await until(async () => /found-2.*pause B/s.test(await editor.inputValue()));
    await press("Undo");
    await until(async () => (await editor.inputValue()) === own);
  }));

test("a long search dims the older run and shows its progress, and an edit or Cancel ends it", () =>
  browser.visit({}, async (page) => {
    const { editor, result, says, press } = await open(page, BROKEN);
    await says(BREAKS);
    await editor.fill(LARGE);
    await says(/states so far/);
    assert.doesNotMatch(await result.innerText(), /breaks/);
    await page.locator(".drawn[inert] > #stage").waitFor();
    await editor.fill(BROKEN);
    await says(BREAKS);
    await editor.fill(LARGE);
    await says(/states so far/);
    await press("Cancel");
    await says("The search was canceled, so it has no verdict.");
    await press("Search again");
    await says(/states so far/);
  }));

test("a fault's checkbox is recorded in the file, and a run outside the bounds overrules holds", () =>
  browser.visit({}, async (page) => {
    const { editor, says, steps, press } = await open(page, BROKEN);
    await says(BREAKS);
    await isDrawn(page);
    await editor.fill(`${await steps(/found-2/)}  note "Twice"\n`);
    await button(page, "Model").click();
    for (const name of ["Pauses", "Lost or late messages", "Crashes"]) {
      await page.getByRole("checkbox", { name }).uncheck();
    }
    await says(HOLDS);
    assert.match(
      await editor.inputValue(),
      /rule, faults }.*\nfaults\(\["key-expiry", "slow-payment", "eviction"\]\);\n$/s,
    );
    await press("Your run");
    await says("This run breaks “One charge per invoice”.");
  }));

test("a model that can't be searched says why", () =>
  browser.visit({}, async (page) => {
    const { says } = await open(page, BROKEN.replace(/^rule.*\n/m, ""));
    await says("The model has no rule");
  }));

const modeled = (name) =>
  readFileSync(new URL(`../../lessons/script/tests/verdicts/${name}.txt`, import.meta.url), "utf8").split(
    "\n# Found",
  )[0];

test("a request that timed out stays in flight across a reload, and charges twice when it is delivered", () =>
  browser.visit({}, async (page) => {
    const { editor, diagram, press } = await open(page, modeled("look-up-then-charge"));
    await press("Your run");
    await press("Step worker: count");
    await openFaults(page);
    await press(/^Hold worker's charge request/);
    await diagram.getByText("times out, still in flight").first().waitFor();
    await press(/^Run the rest of worker's job/);
    await page.getByRole("button", { name: "Step worker: done" }).waitFor();
    await page.waitForURL(/step=3/);
    await page.reload();
    await openFaults(page);
    await press(/^Deliver worker's held request/);
    await diagram.getByText("rule broken: One charge").first().waitFor();
    assert.match((await rowsIn(diagram)).join("\n"), /late charge \$49/);
    await until(async () => /hold request from worker.*deliver request from worker/s.test(await editor.inputValue()));
  }));

test("a rule that no run tested is inconclusive", () =>
  browser.visit({}, async (page) => {
    const { result, says } = await open(page, modeled("charge-that-never-runs"));
    await says("The search is inconclusive.");
    assert.match(
      await result.innerText(),
      /No run tested “One charge”.*Line 9, await stripe.charge\(49\);, never ran/s,
    );
  }));

test("a damaged download of the search says what to do, and the next search works", () =>
  browser.visit({}, async (page, context) => {
    const damaged = (route) => route.fulfill({ body: "damaged", contentType: "application/wasm" });
    await context.route(/searcher.*\.wasm/, damaged, { times: 1 });
    const { says, press } = await open(page, BROKEN);
    await says("The model checker failed to load. Check your connection, and try again.");
    await press("Search again");
    await says(BREAKS);
  }));

test("the card payment's lesson ends in the sandbox, where its function holds until it overwrites the stored ID", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("charge-a-card-once")).last);
    await lesson.runToEnd();
    await page.getByRole("link", { name: "Open your function in the sandbox" }).click();
    const { editor, says } = workbench(page);
    await says("The rules hold, within these bounds.");
    const script = await editor.inputValue();
    assert.equal(script.match(/^.*model$/gm).join(), "model,end model");
    await editor.fill(script.replace("{ where: { id: null } }", "{}"));
    await says("breaks “One charge per invoice”");
  }));
