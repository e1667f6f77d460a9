// A user's own model: its search, and its controls on the stage. lessons/script tests the language.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { LessonPage, browserForTests, rowsIn } from "./pages.mjs";
import { publishedLesson } from "./published.mjs";
import { fragmentOf, savedScenarios } from "./sandbox-page.mjs";

const browser = browserForTests();
const manual = readFileSync(new URL("../../docs/jobs.md", import.meta.url), "utf8");
const [BROKEN, FIXED_JOB] = [...manual.matchAll(/```ts\n(.*?)```/gs)].map((match) => match[1]);
const FUNCTION = /async function bill.*?\n}\n/s;
const FIXED = BROKEN.replace(FUNCTION, FIXED_JOB);

async function open(page, script) {
  await page.goto(`/lab#${fragmentOf(script)}`);
  const result = page.getByTestId("job-search");
  return {
    result,
    editor: page.getByTestId("script"),
    diagram: page.getByRole("region", { name: "Diagram" }),
    search: () => result.getByRole("button", { name: "Search for a failure" }).click(),
  };
}

test("a search plays a failing run live, which survives a reload, and a fix then holds", () =>
  browser.visit({}, async (page) => {
    const { result, editor, diagram, search } = await open(page, BROKEN);
    await search();
    await result.getByText("A run with 1 fault breaks “One charge per invoice”.").waitFor();
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    const isBroken = () => page.getByTestId("stake").getByText("✕ Broken: One charge per invoice").waitFor();
    await isBroken();
    assert.match(await editor.inputValue(), /^step found-1 /m);
    assert.match((await rowsIn(diagram)).join("\n"), /charge \$49/);
    await page.waitForURL(/step=2/);
    await page.reload();
    await isBroken();

    await editor.fill((await editor.inputValue()).replace(FUNCTION, FIXED_JOB));
    await search();
    await result.getByText("The rule holds, within these bounds.").waitFor();
    assert.match(await result.innerText(), /every order of 2 clients.*lost or late messages.*left out lost locks/s);
    assert.equal(await editor.inputValue(), `model\n${FIXED}end model\n`);
    await editor.fill(BROKEN);
    await result.getByText("The rule holds").waitFor({ state: "hidden" });
  }));

test("a search keeps the user's own steps", () =>
  browser.visit({}, async (page) => {
    const { result, editor, search } = await open(page, BROKEN);
    const own = `model\n${BROKEN}end model\n\nstep mine "My step"\n  A next\n`;
    await editor.fill(own);
    await search();
    await result.getByText("breaks").waitFor();
    assert.doesNotMatch(await editor.inputValue(), /My step/);
    assert.ok((await savedScenarios(page)).some(([latest]) => latest === own));
    await page.getByRole("button", { name: "Undo" }).click();
    assert.equal(await editor.inputValue(), own);
  }));

test("a long search shows its progress, and Cancel leaves no verdict", () =>
  browser.visit({}, async (page) => {
    const reads = "  await invoice.read();\n".repeat(12);
    const large = FIXED.replace("B: bill", "B: bill, C: bill").replace("  let draft", `${reads}  let draft`);
    const { result, search } = await open(page, large);
    await search();
    await result.getByText(/states so far/).waitFor();
    await result.getByRole("button", { name: "Cancel" }).click();
    await result.getByText("The search was canceled, so it has no verdict.").waitFor();
    await result.getByRole("button", { name: "Search for a failure" }).waitFor();
  }));

test("a model that can't be searched says why", () =>
  browser.visit({}, async (page) => {
    const { result, editor, search } = await open(page, BROKEN);
    await editor.fill(BROKEN.replace("await invoice.read", "await invocie.read").replace("await stripe", "stripe"));
    await search();
    await page
      .getByTestId("script-problem")
      .getByText(/Line 10: .*did you mean `invoice`.*Line 12: .*put `await`/s)
      .waitFor();
    await editor.fill(BROKEN.replace(/^rule.*\n/m, ""));
    await search();
    await result.getByText("The model has no rule").waitFor();
  }));

test("a pause in a gap and the cards' Step buttons charge the invoice twice", () =>
  browser.visit({}, async (page) => {
    const { editor } = await open(page, BROKEN);
    const press = async (name) => {
      await page.getByRole("button", { name, disabled: false }).click();
    };
    await press("Pause A before line 12: charge");
    await page.getByRole("region", { name: "Code" }).getByText("paused here").waitFor();
    for (const verb of ["lock", "read", "charge"]) await press(`Step B: ${verb}`);
    await page.getByRole("button", { name: "Step B: write" }).waitFor();
    await page.getByRole("region", { name: "Diagram" }).getByRole("button", { name: "Resume A" }).click();
    await press("Step A: charge");
    await page.getByTestId("stake").getByText("✕ Broken: One charge per invoice").waitFor();
    assert.match(await editor.inputValue(), /A continue to 12\n\s+pause A/);
  }));

const modeled = (name) =>
  readFileSync(new URL(`../../lessons/script/tests/verdicts/${name}.txt`, import.meta.url), "utf8").split(
    "\n# Found",
  )[0];

test("a request that timed out stays in flight across a reload, and charges twice when it is delivered", () =>
  browser.visit({}, async (page) => {
    const { editor, diagram } = await open(page, modeled("look-up-then-charge"));
    const press = (name) => page.getByRole("button", { name, disabled: false }).click();
    await press("Step worker: count");
    await page.getByRole("tab", { name: "Faults" }).click();
    await press(/^Hold worker's charge request/);
    await diagram.getByText("times out, still in flight").first().waitFor();
    await press(/^Run the rest of worker's job/);
    await page.getByRole("button", { name: "Step worker: done" }).waitFor();
    await page.waitForURL(/step=3/);
    await page.reload();
    await page.getByRole("tab", { name: "Faults" }).click();
    await press(/^Deliver worker's held request/);
    await page.getByTestId("stake").getByText("✕ Broken: One charge").waitFor();
    assert.match((await rowsIn(diagram)).join("\n"), /late charge \$49/);
    assert.match(await editor.inputValue(), /hold request from worker.*deliver request from worker/s);
  }));

test("a rule that no run tested is inconclusive", () =>
  browser.visit({}, async (page) => {
    const { result, search } = await open(page, modeled("charge-that-never-runs"));
    await search();
    await result.getByText("The search is inconclusive.").waitFor();
    assert.match(
      await result.innerText(),
      /No run tested “One charge”.*Line 9, await stripe.charge\(49\);, never ran/s,
    );
  }));

test("a damaged download of the search says what to do, and the next search works", () =>
  browser.visit({}, async (page) => {
    const { result, search } = await open(page, BROKEN);
    await result.waitFor();
    await page
      .context()
      .route(/searcher.*\.wasm/, (route) => route.fulfill({ body: "damaged", contentType: "application/wasm" }), {
        times: 1,
      });
    await search();
    await result.getByText("The model checker failed to load. Check your connection, and try again.").waitFor();
    await search();
    await result.getByText("breaks").waitFor();
  }));

test("the card payment's lesson ends in the sandbox, where its function holds until it overwrites the stored ID", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("charge-a-card-once")).last);
    await lesson.runToEnd();
    await page.getByRole("link", { name: "Open your function in the sandbox" }).click();
    const [result, editor] = [page.getByTestId("job-search"), page.getByTestId("script")];
    const search = () => result.getByRole("button", { name: "Search for a failure" }).click();
    await search();
    await result.getByText("The rules hold, within these bounds.").waitFor();
    const script = await editor.inputValue();
    assert.equal(script.match(/^.*model$/gm).join(), "model,end model");
    await editor.fill(script.replace("{ where: { id: null } }", "{}"));
    await search();
    await result.getByText("breaks “One charge per invoice”").waitFor();
  }));
