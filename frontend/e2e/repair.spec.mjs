// A repair that the learner writes.
// Native tests judge each repair's suggestions, other answers and cheats (frontend/core/src/workbench/repair).

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessibleInBothThemes, browserForTests, rowsIn } from "./pages.mjs";
import { inView } from "./presenting.mjs";
import { FENCING_FIX, HOLDER, publishedLesson } from "./published.mjs";
import { editorOf } from "./sandbox-page.mjs";

const browser = browserForTests({ optimizeWasm: true });

const REPAIR = HOLDER.step("repair");
const SWAP = `async function adjust(amount: number) {
  const { value, version } = await ledger.read(ROW);
  await ledger.write(ROW, value + amount, { version });
}`;
const LOST_UPDATE = SWAP.replace(", { version }", "");

const button = (page, name) => page.getByRole("button", { name, exact: true });
const savedAnswers = (page) =>
  page.evaluate((slug) => JSON.parse(localStorage[`fencepost.answers.${slug}`] ?? "{}"), HOLDER.slug);

test("the search attacks what the learner types, and any function that survives finishes the question", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page, context) => {
    const [lesson, editor] = [new LessonPage(page), editorOf(page)];
    const run = page.getByRole("region", { name: "Simulated run of the fix" });
    await lesson.open(HOLDER.slug);
    await page.getByRole("link", { name: "Go straight to the fix" }).click();
    await page.getByRole("slider", { name: "A's pause" }).press("End");
    await page
      .getByRole("region", { name: "Simulated pause" })
      .getByLabel(/balance is 95/)
      .waitFor();

    await editor.fill(LOST_UPDATE);
    await lesson.repairVerdict.getByText("breaks “B's $20 is never lost”").waitFor();
    assert.match((await rowsIn(run)).join("\n"), /\$95/);
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
    await editor.fill(LOST_UPDATE.replace("ledger.write", "ledger.wirte"));
    const [, line] = /Line (\d+)/.exec(await lesson.repairVerdict.getByText("wirte").first().locator("..").innerText());
    assert.equal(await page.locator(".cm-lineNumbers > :last-child").innerText(), String(Number(line) + 1));
    await page.locator(".cm-lintRange-error").waitFor();
    await run.locator("[inert] .stage").waitFor();
    assert.deepEqual(await savedAnswers(page), {});

    await editor.fill(SWAP);
    await lesson.repairVerdict.getByText("Your fix holds").waitFor();
    await assertAccessibleInBothThemes(page, "a repair");
    assert.deepEqual(await savedAnswers(page), { "stale-write": 3 });
    const [sandbox] = await Promise.all([
      context.waitForEvent("page"),
      page.getByRole("link", { name: "Open in the sandbox" }).click(),
    ]);
    await sandbox.getByTestId("sandbox-verdict").getByText("The rules hold").waitFor();
    assert.ok((await editorOf(sandbox).inputValue()).includes(SWAP));
    await lesson.goOn();
    await page.getByRole("region", { name: "Code" }).getByRole("button", { name: "Your function" }).waitFor();
  }));

test("the learner's code survives a suggestion, Show me, a reload and an export", () =>
  browser.visit({}, async (page) => {
    const [lesson, editor] = [new LessonPage(page), editorOf(page)];
    await lesson.openAt(REPAIR);
    await editor.fill(LOST_UPDATE);
    await page.reload();
    assert.equal(await editor.inputValue(), LOST_UPDATE);
    await lesson.suggest("Check the lease");
    await lesson.repairVerdict.getByText("a pause fits between them").waitFor();
    await lesson.showMe();
    await lesson.repairHolds.waitFor();
    assert.deepEqual(await savedAnswers(page), { "stale-write": 1 });

    await page.goto("/progress");
    const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Export progress").click()]);
    await page.evaluate(() => localStorage.clear());
    await page.reload();
    await page.getByLabel("Import progress").setInputFiles(await file.path());
    await page.waitForFunction((slug) => localStorage[`fencepost.code.${slug}`], HOLDER.slug);
    await lesson.openAt(REPAIR);
    await button(page, "Restore my code").click();
    assert.equal(await editor.inputValue(), LOST_UPDATE);
  }));

test("a change to a server is a tapped choice, which leaves the function as it is", () =>
  browser.visit({}, async (page) => {
    const [lesson, editor] = [new LessonPage(page), editorOf(page)];
    await lesson.openAt((await publishedLesson("before-the-first-write")).step("repair"));
    await editor.fill(LOST_UPDATE);
    await lesson.suggest("A stricter fence");
    await lesson.repairVerdict.getByText("in perfect order").waitFor();
    await lesson.repair.getByText("token <= highest").waitFor();
    await button(page, "Back to your function").click();
    await lesson.repairVerdict.getByText("breaks “Both purchases are charged”").waitFor();
    assert.equal(await editor.inputValue(), LOST_UPDATE);
  }));

test("a search that fails to load gives no verdict, and can be started again", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    const lesson = new LessonPage(page);
    await page.route("**/searcher*.js", (route) => route.abort());
    await lesson.openAt(REPAIR);
    await lesson.suggest(FENCING_FIX);
    await lesson.repairVerdict.getByText("failed to load").waitFor();
    assert.deepEqual(await savedAnswers(page), {});
    await page.unrouteAll();
    await button(page, "Search again").click();
    await lesson.repairHolds.waitFor();
  }));

test("a lesson that ends with a repair shows the run that works below its takeaways, also after a reload", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("charge-a-card-once")).step("outlast", "keyed"));
    await lesson.showMe();
    await lesson.goOn();
    const run = page.getByRole("region", { name: "Simulated run of the fix" });
    for (const open of [() => {}, () => page.reload()]) {
      await open();
      await lesson.debrief.waitFor();
      await run.getByLabel(/^Stripe: .*\$49/).waitFor();
    }
  }));

const ON_THE_PATH = [
  ["charge-a-card-once", "outlast", "keyed", "Store a draft's ID"],
  [HOLDER.slug, "repair", "unguarded", FENCING_FIX],
  ["before-the-first-write", "repair", "strict", "Send the token first"],
  ["lost-replies", "repair", "published", "The refund's ID"],
  ["charge-a-card-once", "repair", "locked", "An idempotency key"],
  ["two-accounts-one-decision", "rewrite", "written", "Decide only once"],
];
for (const [slug, step, variant, fix] of sweep(ON_THE_PATH)) {
  test(`on a phone, one tap shows the code and the verdict of “${fix}”`, () =>
    browser.visit({ viewport: { width: 390, height: 664 }, hasTouch: true }, async (page) => {
      const lesson = new LessonPage(page);
      await lesson.openAt((await publishedLesson(slug)).step(step, variant));
      await lesson.suggest(fix);
      await inView(lesson.repairHolds);
      await inView(editorOf(page).field);
      await lesson.goOn();
    }));
}

test("a crashed coordinator stays down until its restart, and the run that breaks a fix is played", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    const lesson = new LessonPage(page);
    const diagram = page.getByRole("region", { name: "Diagram" });
    await page.goto("/lessons/two-accounts-one-decision?rules=written&step=halfway");
    await page.getByRole("button", { name: "Crash the coordinator before it tells Bob" }).click();
    await diagram.getByText("an account in doubt has to wait").first().waitFor();
    await diagram.getByText("crashed", { exact: true }).waitFor();
    await diagram.getByRole("button", { name: /^Restart Coordinator/ }).click();
    await page.getByText("You did it").waitFor();
    await lesson.goOn();

    await page.emulateMedia({ reducedMotion: "no-preference" });
    await Promise.all([page.locator(".repair-run[aria-busy=true]").waitFor(), lesson.suggest("Skip a second vote")]);
    await page.locator(".repair-run[aria-busy=false]").getByText("arrived late").first().waitFor();
    await lesson.suggest("Decide only once");
    await lesson.repairHolds.waitFor();
  }));
