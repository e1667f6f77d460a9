// Tests the code that the course shows: lesson 0, the Source tab and "The fix as code".

import assert from "node:assert/strict";
import { test } from "node:test";

import { GOALS, play } from "./goals.mjs";
import { LessonPage, assertAccessible, browserForTests, openTab } from "./pages.mjs";
import { HOLDER, publishedLesson } from "./published.mjs";

const browser = browserForTests();

/** Presses a snippet's Copy button, and returns the clipboard's text. */
async function copy(snippet) {
  const page = snippet.page();
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await snippet.getByRole("button", { name: "Copy" }).click();
  await snippet.getByText("Copied", { exact: true }).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

test("the Durable Object lesson leads along its track and to the one-hour path", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("what-is-a-durable-object?rules=counter&step=fetch");
    await play(lesson, GOALS["lose-view"].win);
    await page
      .getByRole("img", { name: /Memory: hits = 1\. Storage: views = 0\. .*B added a view.* erases it/ })
      .waitFor();
    await lesson.runToEnd();
    const target = (name) => page.locator(".next-lesson").getByRole("link", { name }).getAttribute("href");
    assert.equal(await target("Next in this track"), "/lessons/half-a-step");
    assert.equal(await target("one-hour path"), "/lessons/the-paused-holder");
  }));

test("the Source tab and the snippet show the deciding comparison, unwrapped on a phone", () =>
  browser.visit({ viewport: { width: 390, height: 844 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(HOLDER.step("wakes", "strict"));
    await openTab(page, "Source");
    const assertComparison = async (line, comparison) => {
      assert.match(await line.innerText(), comparison);
      const rows = await line.evaluate((one) => one.offsetHeight / parseFloat(getComputedStyle(one).lineHeight));
      assert.equal(Math.round(rows), 1);
      assert.equal(await page.locator("#main").evaluate((main) => main.scrollWidth - main.clientWidth), 0);
    };
    await assertComparison(page.locator("#panel-source .lit"), /if presented < mark\.high_water_mark/);
    await lesson.runToEnd();
    await lesson.debrief.getByText("The fix as code").click();
    const snippet = lesson.debrief.locator(".snippet");
    assert.match(await snippet.getByRole("insertion").innerText(), /if \(token < mark\) return "fenced"/);
    assert.equal(await snippet.locator("pre").evaluate((pre) => pre.scrollWidth - pre.clientWidth), 0);
    assert.doesNotMatch(await snippet.innerText(), /TypeError/);
    assert.match(await copy(snippet), /^write\(.*\{\n.*\n.*TypeError.*\n( {2}.*\n)+\}(\n\/\/ .*)+$/);
    await snippet.getByLabel("Show validation").check();
    assert.match(await snippet.innerText(), /TypeError/);
    await assertAccessible(page, "a debrief with a snippet");
  }));

test("a snippet labels its faulty line, and neither Copy nor a selection includes it", () =>
  browser.visit({ viewport: { width: 390, height: 844 } }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt((await publishedLesson("the-fencepost")).last);
    await lesson.runToEnd();
    const snippet = lesson.debrief.locator(".snippet");
    assert.match(await snippet.getByRole("deletion").textContent(), /^Faulty code.*\n.*token <= mark/);
    assert.equal(await snippet.locator("pre").evaluate((pre) => pre.scrollWidth - pre.clientWidth), 0);
    await snippet.locator("code").selectText();
    const selected = await page.evaluate(() => String(getSelection()));
    for (const code of [selected, await copy(snippet)]) {
      assert.match(code, /\?\? 0;\n+ {2}if \(token < mark\)/);
      assert.doesNotMatch(code, /Faulty|<=/);
    }
    await assertAccessible(page, "a snippet with a faulty line");
  }));
