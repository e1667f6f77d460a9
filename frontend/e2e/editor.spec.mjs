// The sandbox's editor: its errors, its completions, and its gutter as the run's listing.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";
import { button, inView } from "./presenting.mjs";
import { editorOf, isDrawn, openExample } from "./sandbox-page.mjs";

const browser = browserForTests();

const says = (page, text) => page.getByTestId("sandbox-verdict").getByText(text).waitFor();
const places = (page, text) => page.getByTestId("places").getByText(text).waitFor();

async function open(page) {
  await page.goto("/lab");
  await says(page, "breaks “One charge per invoice”");
  await isDrawn(page);
  return editorOf(page);
}

/** Moves the cursor to the end of a line, by keyboard. Its number counts from the last line up. */
async function goUp(page, nLines) {
  await editorOf(page).field.press("ControlOrMeta+End");
  for (let n = 0; n < nLines; n += 1) await page.keyboard.press("ArrowUp");
  await page.keyboard.press("End");
}

test("errors are underlined and listed as you type, and the older run is dimmed until they are gone", () =>
  browser.visit({}, async (page) => {
    const editor = await open(page);
    const text = await editor.inputValue();
    await editor.fill(text.replace("await invoice.read", "await invocie.read").replace("await stripe", "stripe"));
    await says(page, "2 errors");
    const underlined = page.locator(".cm-lintRange-error");
    assert.equal((await underlined.allTextContents()).join(""), "invociestripe.charge(49)");
    await page.locator(".drawn[inert] > #stage").waitFor();
    assert.equal(await page.locator(".editor .code-client").count(), 0);
    await assertAccessible(page, "errors");

    await button(page, "Line 14").click();
    await page.locator(".editor [role=textbox]:focus").waitFor();
    await page.keyboard.type("await ");
    await says(page, /^1 error$/);
    await page.keyboard.press("F8");
    await page.locator(".cm-tooltip").getByText("did you mean invoice").waitFor();
    await page.keyboard.type("invoice");
    await says(page, "breaks “One charge per invoice”");
    await isDrawn(page);
    assert.deepEqual([await editor.inputValue(), await underlined.count()], [text, 0]);
  }));

test("a call completes with its documentation, a new name is imported, and Tab leaves the editor", () =>
  browser.visit({}, async (page) => {
    const editor = await open(page);
    await goUp(page, 0);
    await page.keyboard.type("stripe.ret");
    await page.getByRole("option", { name: "retrieve(id)" }).waitFor();
    await page.getByText("Looks up a draft's status.").waitFor();
    await page.keyboard.press("Escape");
    await page.keyboard.press("Shift+Home");
    await page.keyboard.type("const leader = leas");
    await page.getByRole("option", { name: "lease()" }).click();
    assert.match(await editor.inputValue(), /rule, lease } from.*const leader = lease/s);
    await page.keyboard.press("Tab");
    assert.equal(await page.locator(".editor :focus").count(), 0);
  }));

test("a script's commands complete with its own names, and Enter still ends a line", () =>
  browser.visit({}, async (page) => {
    await openExample(page);
    const editor = editorOf(page);
    await goUp(page, 0);
    await page.keyboard.type('step one "One"\nA ac');
    await page.getByRole("option", { name: "A acquire orders ttl=2s", exact: true }).click();
    await page.keyboard.type("\npause A\n");
    assert.match(await editor.inputValue(), /\nA acquire orders ttl=2s\npause A\n$/);
    await page
      .locator(".stage-caption")
      .getByText(/A pauses/)
      .waitFor();
  }));

test("a race is explained with its lines, and the diagram links its stale read", () =>
  browser.visit({}, async (page) => {
    const editor = await open(page);
    await editor.fill(await readFile("lessons/scenes/models/oversold.ts", "utf8"));
    await page
      .locator(".stage-caption")
      .getByText(/^A read item.stock = 1 on line 8, B subtracted 1/)
      .waitFor();
    assert.equal(await page.locator(".links .stale").count(), 2);
    await button(page, "Why?").click();
    await page.locator(".why-answer").first().waitFor();
    const [lesson, story] = await page.locator(".why-answer").allInnerTexts();
    assert.match(lesson, /^A's write on line 10 relied on the check on line 9, but B changed item.stock/);
    assert.match(story, /B read item.stock = 1 on line 8.*item.stock is -1\.$/);
    const [dialog, code] = await Promise.all([page.getByRole("dialog"), editor.field].map((it) => it.boundingBox()));
    assert.ok(dialog.x >= code.x + code.width, "the answer leaves its lines in view");
  }));

test("selecting an arrow highlights the line that sent it", () =>
  browser.visit({}, async (page) => {
    await open(page);
    await places(page, "A is next at line 15. B is next at line 10.");
    await page
      .getByRole("button", { name: /^A to stripe: charge/ })
      .last()
      .click();
    await page.locator(".editor-selected", { hasText: "await stripe.charge(49);" }).waitFor();
    await places(page, "The selected request is on line 14.");
  }));

for (const [how, pause] of [
  ["the gutter", (page) => page.getByTitle("Pause A before this line").nth(1).click()],
  ["the keyboard", (page) => goUp(page, 9).then(() => button(page, "Pause A before line 14").press("Enter"))],
]) {
  test(`a pause by ${how} and the cards' Step buttons charge twice, and leave the file as it was`, () =>
    browser.visit({ viewport: { width: 1600, height: 900 } }, async (page) => {
      const editor = await open(page);
      const file = await editor.inputValue();
      const press = (name) => page.getByRole("button", { name, disabled: false }).click();
      await press("Your run");
      await places(page, "A is next at line 10.");
      await pause(page);
      await places(page, "A is paused before line 14.");
      for (const verb of ["lock", "read", "charge"]) await press(`Step B: ${verb}`);
      await places(page, "B is next at line 15.");
      await press("Resume A");
      await press("Step A: charge");
      await page.getByRole("region", { name: "Diagram" }).getByText("charged: $98").first().waitFor();
      assert.equal(await editor.inputValue(), file);
      await button(page, "Steps").click();
      await until(async () => /A continue to 14\n\s+pause A/.test(await editor.inputValue()));
    }));
}

test("a phone has the verdict and the code on its first screen, and a fix takes one tap", () =>
  browser.visit({ viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true }, async (page) => {
    await open(page);
    await inView(page.getByRole("heading", { name: /breaks/ }));
    await inView(page.getByText("const redis = lockServer();"));
    await button(page, "Apply a fix").tap();
    await says(page, "The rule holds");
    await isDrawn(page);
    assert.equal(await page.evaluate(() => document.querySelector("main").scrollWidth), 390);
    await assertAccessible(page, "a phone");
  }));

test("only the sandbox downloads the editor, and a failed download can be retried", () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "chunk"] }, async (page) => {
    const requested = [];
    await page.route("**/editor-*", (route) => {
      requested.push(route.request().url());
      return route.abort();
    });
    for (const path of ["/", "/lab#table"]) {
      await page.goto(path);
      await page.locator("#shell").waitFor({ state: "detached" });
    }
    assert.deepEqual(requested, []);
    await page.getByRole("link", { name: "Editor" }).click();
    await page.getByText("The editor failed to load").waitFor();
    await page.unrouteAll();
    await button(page, "Try again").click();
    assert.match(await editorOf(page).inputValue(), /^\/\/ A job ran twice/);
  }));

test("typing over a colored selection replaces it", () =>
  browser.visit({}, async (page) => {
    const editor = await open(page);
    const text = await editor.inputValue();
    await page.locator(".cm-line", { hasText: "await stripe.charge(49);" }).click();
    for (const key of ["End", "Shift+Home"]) await page.keyboard.press(key);
    await page.keyboard.type("xyz", { delay: 20 });
    assert.equal(await editor.inputValue(), text.replace("await stripe.charge(49);", "xyz"));
  }));
