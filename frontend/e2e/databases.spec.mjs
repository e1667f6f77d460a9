// Models with a database or a cache, in the sandbox and in a code review. lessons/script tests their semantics.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { LessonPage, assertAccessible, browserForTests, rowsIn } from "./pages.mjs";
import { button } from "./presenting.mjs";
import { editorOf, fragmentOf, isDrawn, runAll } from "./sandbox-page.mjs";

const browser = browserForTests();
const isSplit = { skip: process.env.FENCEPOST_PROFILE === "dev" && "a development build is not split" };
const example = (name) => readFileSync(new URL(`../../lessons/scenes/models/${name}.ts`, import.meta.url), "utf8");
const says = (page, text) => page.getByTestId("sandbox-verdict").getByText(text).waitFor();
const HOLDS = "The rule holds, within these bounds.";

test("FOR UPDATE fixes a consumer, and a live run shows who waits for whom", () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${fragmentOf(example("redelivered"))}`);
    await says(page, "breaks “Stock falls once”");
    await editorOf(page).fill(example("redelivered.fixed"));
    await says(page, HOLDS);
    await runAll(page);
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await new LessonPage(page).settled();
    const diagram = page.getByRole("region", { name: "Diagram" });
    assert.match((await rowsIn(diagram)).join("\n"), /waits for A/);
    await diagram.getByText("stock: units = 9", { exact: true }).waitFor();
    await assertAccessible(page, "two transactions");
    await page.reload();
    await says(page, HOLDS);
  }));

test("SQL that the database lacks is a mistake on its line", () =>
  browser.visit({}, async (page) => {
    await page.goto(
      `/lab#${fragmentOf(example("redelivered").replace("FROM orders", "FROM orders JOIN stock ON true"))}`,
    );
    await page.getByText(/join/).first().waitFor();
    assert.equal(await page.getByText(/breaks “|The rule holds/).count(), 0);
  }));

test("only a model with a database downloads the parser for SQL, and a failed download is retried", isSplit, () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "chunk"] }, async (page) => {
    const [pattern, requests] = ["**/app-sql-*.wasm", []];
    await page.route(pattern, (route) => (requests.push(route.request()), route.abort()));
    await page.goto("/lab");
    await says(page, /breaks “/);
    await isDrawn(page);
    assert.deepEqual(requests, []);
    await editorOf(page).fill(example("redelivered"));
    await page
      .getByText(/has not loaded/)
      .first()
      .waitFor();
    await page.unroute(pattern);
    await editorOf(page).fill(example("redelivered.fixed"));
    await says(page, HOLDS);
  }),
);

test("a learner fixes a rejected review, and the fix outlasts the dialog", () =>
  browser.visit({ viewport: { width: 390, height: 664 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("do-you-need-a-lock?rules=locks&step=redis");
    await lesson.asked();
    assert.equal(await button(page, "Type a fix").count(), 0);
    await lesson.answer(/^Reject\. An expired holder/);
    await page.getByRole("banner").waitFor();
    await button(page, "Type a fix").click();
    const [dialog, editor] = [page.getByRole("dialog", { name: "Type a fix" }), editorOf(page)];
    await dialog.getByText("breaks “No update is lost”").first().waitFor();
    await editor.fill((await editor.inputValue()).replace("{units + n}", "{n} + units"));
    await dialog.getByText("The rule holds").first().waitFor();
    await dialog.getByRole("button", { name: "Close" }).click();
    await button(page, "Type a fix").click();
    await dialog.getByText("The rule holds").first().waitFor();
  }));
