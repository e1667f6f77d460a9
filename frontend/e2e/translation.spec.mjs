// Pages keep updating while a browser translates them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";

const browser = browserForTests();

/** Imitates Chrome's translator: replaces each run of text nodes with a <font>. No word changes. */
function translate() {
  for (const element of document.querySelectorAll("#app :not(font, svg *, textarea, option)")) {
    let font;
    for (const node of Array.from(element.childNodes)) {
      if (!(node instanceof Text)) font = undefined;
      else if (font) {
        font.append(node.data);
        element.removeChild(node);
      } else if (node.data.trim()) {
        font = document.createElement("font");
        font.append(node.data);
        element.replaceChild(font, node);
      }
    }
  }
}

/** Runs three steps in the simulator, and returns the text after each. */
async function play(path, { isTranslated }) {
  const texts = [];
  await browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    await page.route("**/api/**", (route) => route.abort());
    const lesson = new LessonPage(page);
    await page.goto(path);
    await lesson.ready();
    for (let presses = 0; presses < 3; presses += 1) {
      if (isTranslated) await page.evaluate(translate);
      if (await lesson.isAsked()) await lesson.prediction.getByRole("radio").first().check();
      await lesson.next.click();
      await lesson.settled();
      const parts = page.locator("h1, #stage figcaption, [data-testid=next], [data-testid=latest-request]");
      texts.push(await parts.allTextContents());
    }
    assert.equal((await page.locator("font").count()) > 0, isTranslated);
  });
  return texts;
}

for (const [name, path] of sweep([
  ["lesson", "/lessons/the-paused-holder"],
  ["sandbox", "/lab#lesson=the-paused-holder"],
])) {
  test(`a translated ${name} shows the same text as an untranslated one`, async () => {
    const expected = await play(path, { isTranslated: false });
    assert.notDeepEqual(expected[0], expected.at(-1));
    assert.deepEqual(await play(path, { isTranslated: true }), expected);
  });
}
