// Tests the reference material: the glossary, docs, citations and SQL download.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER } from "./published.mjs";

const browser = browserForTests();

for (const path of sweep([
  "/in-our-system",
  "/in-our-system/one-transaction",
  "/build",
  "/glossary",
  "/docs",
  "/docs/cli",
  "/trial",
  "/claims",
])) {
  test(`${path} is accessible, fits a phone and requests no wasm`, () =>
    browser.visit({}, async (page) => {
      const wasmRequests = [];
      page.on("request", (request) => {
        if (new URL(request.url()).pathname.endsWith(".wasm")) wasmRequests.push(request.url());
      });
      const response = await page.goto(path);
      assert.equal(response.status(), 200);
      await page.getByRole("heading", { level: 1 }).waitFor();
      await assertAccessible(page, "on a desktop");

      await page.setViewportSize({ width: 390, height: 844 });
      await assertAccessible(page, "on a phone");
      const overflow = await page.evaluate(async () => {
        await document.fonts.ready;
        return document.documentElement.scrollWidth - document.documentElement.clientWidth;
      });
      assert.equal(overflow, 0, "horizontal overflow in pixels");
      assert.deepEqual(wasmRequests, []);
    }));
}

test("the docs menu shows its current entry, and a code block can be copied", () =>
  browser.visit(
    { viewport: { width: 1280, height: 600 }, permissions: ["clipboard-read", "clipboard-write"] },
    async (page) => {
      await page.goto("/docs/writing-a-lesson");
      const { y, height } = await page.locator("#docs-menu [aria-current]").boundingBox();
      assert.ok(y >= 0 && y + height <= 600, `the entry is at ${y}`);
      assert.equal(await page.evaluate(() => scrollY), 0);
      await page.getByRole("button", { name: "Copy" }).first().click();
      await page.getByRole("status").getByText("Copied").waitFor();
      const code = await page.locator("main pre").first().textContent();
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), code.trimEnd());
    },
  ));

test("a glossary link opens the lesson step that teaches the term", () =>
  browser.visit({}, async (page) => {
    await page.goto("/glossary");
    await page.locator("#stale-write").getByRole("link").click();
    await page.getByRole("heading", { level: 1, name: HOLDER.step("repair").title }).waitFor();
    const lesson = new LessonPage(page);
    await lesson.ready();
    assert.equal(new URL(page.url()).pathname, "/lessons/the-paused-holder");
    assert.equal(await lesson.step(), HOLDER.step("repair").number);
  }));

test("/claims filters by verdict and links an incident to its source", () =>
  browser.visit({}, async (page) => {
    await page.goto("/claims");
    await page.locator("#verdict-filter [value=refuted]").click();
    const verdicts = await page
      .locator("[data-verdict]:visible")
      .evaluateAll((rows) => rows.map((row) => row.dataset.verdict));
    assert.deepEqual(new Set(verdicts), new Set(["refuted"]));
    const opening = page.getByRole("region", { name: "The claims that we refute" });
    assert.equal(await opening.getByRole("link", { name: "Try it" }).count(), verdicts.length);
    const link = page.locator("#FC-07").getByRole("link", { name: "OptimalBits/bull#1416" });
    assert.equal(await link.getAttribute("href"), "https://github.com/OptimalBits/bull/issues/1416");
  }));

test("a recipe's link downloads its file, and fencepost.sql keeps its URL", () =>
  browser.visit({}, async (page) => {
    const source = (path) => readFile(new URL(`../../${path}`, import.meta.url), "utf8");
    for (const name of ["redis-lock.mjs", "durable-object.toml"]) {
      await page.goto(`/in-our-system/${name.split(".")[0]}`);
      const link = page.getByRole("link", { name }).first();
      const [download] = await Promise.all([page.waitForEvent("download"), link.click()]);
      assert.equal(download.suggestedFilename(), name);
      assert.equal(await readFile(await download.path(), "utf8"), await source(`lessons/recipes/${name}`));
    }
    const script = await page.request.get("/fencepost.sql");
    assert.equal(script.headers()["content-disposition"], "attachment");
    assert.equal(await script.text(), await source("assets/fencepost.sql"));
  }));

test("every code block of a recipe can be copied", () =>
  browser.visit({ permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    await page.goto("/in-our-system/one-transaction");
    const blocks = await page.locator("main pre").all();
    assert.ok(blocks.length > 5);
    for (const block of blocks) {
      await block.locator("..").getByRole("button", { name: "Copy" }).press("Enter");
      await block.locator("..").getByText("Copied").waitFor();
      const copied = await page.evaluate(() => navigator.clipboard.readText());
      assert.equal(copied.trim(), (await block.textContent()).trim());
    }
  }));

test("an experiment reports a bundle that fails to load", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    await page.route("**/*.wasm", (route) => route.abort());
    await page.goto("/in-our-system/fenced-lease");
    await page.getByRole("button", { name: "Pause the job" }).click();
    await page.getByRole("status").getByText("The lab failed to load.").waitFor();
  }));

test("every source link in /docs/architecture opens its file", () =>
  browser.visit({}, async (page) => {
    await page.goto("/docs/architecture");
    const urls = await page.locator("main a[href^='/source/']").evaluateAll((links) => links.map((link) => link.href));
    assert.ok(urls.length > 0, "the page links to source files");
    for (const url of new Set(urls)) {
      const response = await page.request.get(url);
      assert.equal(response.status(), 200, url);
    }
    await page.getByRole("link", { name: "gateway", exact: true }).first().click();
    assert.match(await page.locator(":target").innerText(), /^worker\/src\/gateway\.rs\s+\/\/! The stateless Worker/);
  }));
