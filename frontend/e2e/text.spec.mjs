// A page is a page before its program runs: its text is in the HTML, stands where the program draws
// it, and stays when the program does not come.

import assert from "node:assert/strict";
import { test } from "node:test";

import { sweep } from "../../xtask/test-support/sweep.mjs";
import { HomePage, LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { ROOM_HOLDER, STALE_WRITE, roomLesson } from "./published.mjs";

const browser = browserForTests();

const SIZES = { screen: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } };

/** Keeps the page's program back; the function that lets it come. */
async function holdProgram(page) {
  const { promise, resolve } = Promise.withResolvers();
  await page.route("**/*.wasm", async (route) => {
    await promise;
    await route.continue();
  });
  return resolve;
}

/** The program has taken the text's place. */
const replaced = (page) => page.locator("#shell").waitFor({ state: "detached" });

/** Words and places (left, top, width) of what is there to read, as it is seen now. */
const read = (page) =>
  page.evaluate(async () => {
    await document.fonts.ready;
    const main = [...document.querySelectorAll("#main")].find((one) => one.checkVisibility());
    // Of a lesson the introduction: the program shows the rest step by step.
    const parts = [...(main.querySelector(".prose") ?? main).querySelectorAll("h1, h2, h3, p, a")];
    const isShown = (one) => one.checkVisibility({ visibilityProperty: true }) && !one.closest("figure, .sr-only");
    return parts.filter(isShown).map((one) => {
      const { left, top, width } = one.getBoundingClientRect();
      return { words: one.textContent.replace(/\s+/g, " ").trim(), place: [left, top + scrollY, width] };
    });
  });

/** A tool has more than its text. */
function assertSame(before, after, path) {
  const n_both = Math.min(before.length, after.length);
  assert.ok(n_both > 1, path);
  const words = (parts) => parts.slice(0, n_both).map((one) => one.words);
  assert.deepEqual(words(after), words(before), path);
  for (const [index, { words, place }] of after.slice(0, n_both).entries()) {
    const moved = place.map((now, side) => Math.abs(now - before[index].place[side]));
    assert.ok(Math.max(...moved) <= 1, `${path}: "${words}" moves by ${moved} pixels`);
  }
}

test("every address answers with its text", async () => {
  const answer = await fetch(`${baseURL}/lessons/index.json`);
  const course = await answer.json();
  assert.ok(course.length > 0);
  for (const { slug, title } of course) {
    const [page, lesson] = await Promise.all([
      fetch(`${baseURL}/lessons/${slug}`).then((answer) => answer.text()),
      fetch(`${baseURL}/lessons/${slug}.json`).then((answer) => answer.json()),
    ]);
    const questions = (await roomLesson(slug)).asked;
    const options = questions.flatMap((question) => question.options);
    const texts = [
      ...[lesson.intro_html, lesson.debrief_html],
      ...lesson.steps.flatMap((step) => [step.html, ...step.variant_html.map((one) => one.html)]),
      ...questions.map((question) => question.question_html),
      ...options.flatMap((option) => [option.text_html, option.explanation_html]),
    ];
    for (const text of texts) assert.ok(page.includes(text), `${slug} lacks: ${text}`);
    const unescaped = page.replace(/&gt;|&#62;/g, ">").replace(/&#39;|&#x27;/g, "'");
    const listed = (name) => JSON.parse(page.match(`data-${name}="(.*?)"`)[1].replace(/&quot;|&#34;/g, '"'));
    const slugs = [listed("path"), ...listed("tracks")].find((group) => group.includes(slug));
    const heading = `${slugs.indexOf(slug) + 1} of ${slugs.length} · ${title}`;
    assert.ok(unescaped.includes(`<title>${heading} · Fencepost</title>`), heading);
    assert.match(page, /<meta property="og:description" content="[^"]{20,}"/);
  }
});

for (const [size, viewport] of sweep(Object.entries(SIZES))) {
  test(`the program draws the same words at the same place: ${size}`, () =>
    browser.visit({ viewport }, async (page) => {
      const lesson = "/lessons/the-paused-holder";
      for (const path of ["/", "/break", "/labs", "/challenges/lose-an-update", lesson]) {
        const letCome = await holdProgram(page);
        await page.goto(path);
        const before = await read(page);
        await assertAccessible(page, `${path}, before its program`);
        letCome();
        await replaced(page);
        assertSame(before, await read(page), path);
        await page.unroute("**/*.wasm");
      }
    }));
}

test("without scripts a lesson is an article, and the first page leads to it", () =>
  browser.visit({ javaScriptEnabled: false }, async (page) => {
    await page.goto("/");
    // Locators by text pass over it.
    assert.match(await page.locator("noscript p").innerText(), /needs JavaScript/);
    assert.equal(await page.getByRole("button", { name: /^(?!Menu$)/ }).count(), 0, "nothing to press that does nothing");
    await page.getByRole("link", { name: "The paused holder: stale writes", exact: true }).click();
    await page.getByRole("heading", { name: STALE_WRITE.title }).first().waitFor();
    await page.getByText("Show the answer", { exact: true }).first().click();
    await page.getByText("The balance should be $115", { exact: false }).first().waitFor();
    await page.getByRole("link", { name: /^Next lesson/ }).click();
    await page.getByRole("heading", { level: 1, name: "The gap in the fence" }).waitFor();
  }));

test("a room or a lab that is loading does not show the page that creates one", () =>
  browser.visit({}, async (page) => {
    await holdProgram(page);
    for (const [path, nHeadings] of Object.entries({ "/room": 1, "/room/abcdef": 0, "/labs/abcdef": 0 })) {
      await page.goto(path);
      await page.getByText("Loading…").waitFor();
      assert.equal(await page.getByRole("heading", { level: 1 }).count(), nHeadings, path);
    }
  }));

test("a press on the first page is kept until the program runs", () =>
  browser.visit({}, async (page) => {
    const letCome = await holdProgram(page);
    const home = new HomePage(page);
    await home.open();
    await home.pauseA();
    letCome();
    await page.getByRole("heading", { name: "B has finished a deposit" }).waitFor();
    assert.match(await home.badge.innerText(), /LIVE/);
  }));

test("whoever has scrolled by the time the program is there is not torn away", () =>
  browser.visit({}, async (page) => {
    const letCome = await holdProgram(page);
    await page.goto("/lessons/the-paused-holder");
    const heading = page.getByRole("heading", { name: ROOM_HOLDER.step("others").title }).first();
    await heading.scrollIntoViewIfNeeded();
    const place = await heading.boundingBox();
    letCome();
    const play = page.getByRole("button", { name: "Play this lesson" });
    await play.waitFor();
    // The program's key for the next step.
    await page.keyboard.press("ArrowRight");
    assert.deepEqual(await heading.boundingBox(), place);
    assert.equal(await page.getByRole("heading", { level: 1 }).count(), 1, "one of the two is there");
    await play.click();
    const lesson = new LessonPage(page);
    await lesson.ready();
    assert.equal(await lesson.stop(), "introduction");
  }));

for (const [what, prevent, says] of [
  ["is blocked", (page) => page.route("**/*.wasm", (route) => route.abort()), /failed to load/],
  ["is not there", (page) => page.route("**/app-*.js", (route) => route.fulfill({ status: 404 })), /failed to load/],
  ["is cut off", (page) => page.route("**/*.wasm", (route) => cut(route)), /failed to load/],
  ["needs what the browser lacks", (page) => page.addInitScript("delete globalThis.WebAssembly"), /needs WebAssembly/],
]) {
  test(`the text stays and says what is missing when the program ${what}`, () =>
    browser.visit({ networkErrors: ["ERR_FAILED", 404] }, async (page) => {
      await prevent(page);
      await page.goto("/lessons/the-paused-holder");
      assert.match(await page.getByRole("alert").innerText(), says);
      await page.getByRole("heading", { level: 1, name: "The paused holder: stale writes" }).waitFor();
      await page.getByText("The fix as code").click();
      // Only the fix's Copy button remains, which needs no wasm.
      assert.deepEqual(await page.locator("#app").getByRole("button").allInnerTexts(), ["Copy"]);
      // A chunk may still be on its way through the route.
      await page.unrouteAll({ behavior: "ignoreErrors" });
    }));
}

async function cut(route) {
  const response = await route.fetch();
  const body = await response.body();
  await route.fulfill({ response, body: body.subarray(0, body.length / 2) });
}

test("printed, a lesson is its text", () =>
  browser.visit({}, async (page) => {
    await new LessonPage(page).open("the-paused-holder");
    await page.emulateMedia({ media: "print" });
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    await page.getByRole("heading", { name: "Key takeaways" }).waitFor();
    // What a question is answered with is open on paper.
    assert.ok(await page.getByText("The balance should be $115").first().isVisible());
    assert.equal(await page.getByTestId("next").isVisible(), false);
    await page.evaluate(() => dispatchEvent(new Event("afterprint")));
    await page.getByTestId("next").waitFor();
  }));
