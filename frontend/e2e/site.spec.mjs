// Tests what every page shares: the header, course navigation, search and footer.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER, STALE_WRITE } from "./published.mjs";

const browser = browserForTests();
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };

test("the main destinations are two taps from a deep link, even without JavaScript", () =>
  browser.visit({ ...PHONE, javaScriptEnabled: false }, async (page) => {
    await page.route("**/*.wasm", (route) => route.fulfill());
    await page.goto("/lessons/the-fence");
    for (const [name, path] of [
      ["Sandbox", "/lab"],
      ["Workshop", "/room"],
      ["Deployment", "/docs/deployment"],
      ["HTTP API", "/docs/http-api"],
    ]) {
      await page.getByRole("button", { name: "Menu" }).tap();
      const link = page.getByRole("navigation", { name: "Site map" }).getByRole("link", { name });
      const { y, height } = await link.boundingBox();
      assert.ok(y + height <= PHONE.viewport.height, `${name} needs no scrolling`);
      await link.tap();
      await page.waitForURL(path);
    }
    assert.match(
      await page.locator(".site-footer").innerText(),
      /^Deployment · What the papers claim · License · Version \d+\.\d+\.\d+ .*Status$/,
    );
    for (const link of await page.locator("#site-menu a").all()) {
      const url = new URL(await link.getAttribute("href"), page.url());
      const response = await page.request.get(url.href);
      assert.equal(response.status(), 200, url.href);
      if (url.hash) assert.ok((await response.text()).includes(`id="${url.hash.slice(1)}"`), url.href);
    }
    await page.goto("/embed");
    assert.equal(await page.locator(".site-header, .site-footer").count(), 0);
  }));

test("Start the course becomes Continue, and the theme is saved", () =>
  browser.visit({}, async (page) => {
    await page.goto("/glossary");
    await page.getByRole("button", { name: "Menu" }).click();
    await page.getByLabel("Theme").selectOption("Dark");
    const link = page.locator("#continue");
    const done = { step: 6, of: 6 };
    for (const [key, value, label, slug] of [
      ["progress", { "the-lease": null }, "Start the course", "the-paused-holder"],
      ["progress", { "03-the-paused-holder": { step: 2, of: 6 } }, "Continue", "the-paused-holder"],
      ["progress", { "the-paused-holder": done }, "Continue", "before-the-first-write"],
      // Part 2 is still open.
      ["finished.the-paused-holder", [], "Continue", "the-paused-holder"],
      ["last-lesson", "redlock", "Continue", "redlock"],
    ]) {
      await page.evaluate((item) => localStorage.setItem(...item), [`fencepost.${key}`, JSON.stringify(value)]);
      await page.reload();
      assert.deepEqual([await link.innerText(), await link.getAttribute("href")], [label, `/lessons/${slug}`]);
    }
    assert.equal(await page.locator("html").getAttribute("data-theme"), "dark");
  }));

test("without scripts, a notice covers no title, and an answer shows its code", () =>
  browser.visit({ viewport: { width: 1366, height: 680 }, javaScriptEnabled: false }, async (page) => {
    await page.goto("/lessons/before-the-first-write");
    const notice = await page.locator(".missing:visible").boundingBox();
    const title = await page.getByRole("region", { name: "Page controls" }).boundingBox();
    assert.ok(title.y >= notice.y + notice.height - 1);
    assert.match(await page.locator("details", { hasText: "RETURNING" }).textContent(), /token = token \+ 1/);
  }));

test("the header marks a page's section, and the sandbox links to the model checker", () =>
  browser.visit({ javaScriptEnabled: false }, async (page) => {
    await page.route("**/*.wasm", (route) => route.fulfill());
    const current = page.getByRole("navigation", { name: "Sections" }).locator("[aria-current]");
    for (const path of ["/build", "/exercises", "/examples/api", "/trial"]) {
      await page.goto(path);
      assert.equal(await current.innerText(), "Build", path);
      const sidebar = page.getByRole("navigation", { name: "Build" });
      assert.equal(await sidebar.locator("[aria-current]").getAttribute("href"), path);
    }
    await page.goto("/lab");
    await page.getByRole("banner").getByRole("link", { name: "Model checker" }).click();
    await page.waitForURL("/break");
    assert.equal(await current.innerText(), "Sandbox");
  }));

test("the progress page shows which lessons are done", () =>
  browser.visit({}, async (page) => {
    const progress = { "the-lease": { step: 8, of: 8 }, "the-fence": { step: 2, of: 9 } };
    await page.addInitScript((text) => localStorage.setItem("fencepost.progress", text), JSON.stringify(progress));
    await page.goto("/progress");
    for (const name of [/^The lease:.*: done$/, /^The fence:.*: started$/, /^Redlock:.*: not started$/]) {
      await page.getByRole("img", { name }).waitFor();
    }
    await assertAccessible(page, "the progress page");
  }));

test("search loads on first use, recovers from a failure, and covers lessons, glossary and docs", () =>
  browser.visit({ ...PHONE, networkErrors: ["ERR_FAILED"] }, async (page) => {
    let requests = 0;
    await page.route("**/pagefind/**", (route) => (requests++ === 0 ? route.abort() : route.continue()));
    await page.goto("/docs");
    await page.getByRole("button", { name: "Search the site" }).tap();
    assert.equal(requests, 0);
    const dialog = page.getByRole("dialog");
    const input = dialog.getByRole("searchbox");
    await input.fill("fencing token");
    await dialog.getByRole("button", { name: "Retry" }).tap();
    await dialog.locator("li:first-child a[href='/glossary#fencing-token']").waitFor();
    await assertAccessible(page, "search results");
    await dialog.getByRole("button", { name: "Show more" }).tap();
    await dialog.locator("li:nth-child(9) :focus").waitFor();
    for (const query of ["redis", "SETNX"]) {
      await input.fill("jaguar");
      await dialog.getByText(/No results/).waitFor();
      await input.fill(query);
      await dialog.locator("li:first-child a[href='/in-our-system/redis-lock']").waitFor();
    }
    await input.fill("fenced resource rust");
    const source = await dialog.getByRole("link", { name: /^Fenced resource in Rust/ }).innerText();
    assert.equal(source.match(/Fenced resource/g).length, 1, "the excerpt does not repeat the title");
    await input.fill("redlock");
    await dialog.locator("a[href^='/lessons/redlock']:not([href*='step='])").waitFor();
    await input.fill('"<b>zebra crossing"');
    await dialog.getByText(/No results for .*<b>zebra/).waitFor();
    await input.fill("deploy");
    await dialog.locator("a[href^='/docs/deployment']").tap();
    await page.waitForURL(/\/docs\/deployment/);
  }));

test("search shows prose, keeps table cells apart, and puts an exact term first", () =>
  browser.visit({}, async (page) => {
    await page.goto("/docs");
    await page.getByRole("button", { name: "Search the site" }).click();
    for (const [query, id] of [
      ["stale token", "fence"],
      ["idempotency", "idempotency-key"],
      ["fencing token", "fencing-token"],
      ["2PC", "two-phase-commit"],
    ]) {
      await page.getByRole("searchbox").fill(query);
      await page.locator(`#search li:first-child a[href='/glossary#${id}']`).waitFor();
      assert.doesNotMatch(await page.locator("#search ol").innerText(), /[{}]|\$1|GuardMeaning/);
    }
  }));

test("search finds a goal by its title, and opens it", () =>
  browser.visit({}, async (page) => {
    await page.goto("/docs");
    await page.getByRole("button", { name: "Search the site" }).click();
    await page.getByRole("searchbox").fill("Move the wallet yourself");
    await page.locator("#search li:first-child a[href$='step=move-wallet']").click();
    await page.getByRole("heading", { level: 1, name: "Move the wallet yourself" }).waitFor();
  }));

test("a search for Stripe offers the card payment's lesson and recipe", () =>
  browser.visit({}, async (page) => {
    await page.goto("/docs");
    await page.getByRole("button", { name: "Search the site" }).click();
    await page.getByRole("searchbox").fill("Stripe");
    for (const url of ["/lessons/charge-a-card-once", "/in-our-system/card-payment"]) {
      await page.locator(`#search li:nth-child(-n + 5) a[href^='${url}']`).first().waitFor();
    }
  }));

test("the API walkthrough calls the site that serves it", () =>
  browser.visit({}, async (page) => {
    await page.goto("/docs/http-api");
    await page.getByText(`HOST=${new URL(page.url()).origin} post()`).waitFor();
  }));

test("the lesson list and a search result leave the running lesson where it was", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    await page.getByRole("button", { name: "Lessons" }).click();
    const current = page.getByRole("navigation", { name: "Lessons" }).locator("[aria-current]:focus");
    assert.match(await current.innerText(), new RegExp(`The paused holder.*${HOLDER.first.label}`, "is"));
    await page.keyboard.press("ArrowRight");
    await assertAccessible(page, "the lesson list");
    await page.keyboard.press("Escape");

    await page.keyboard.press("Control+k");
    await page.getByRole("searchbox").fill(`"${STALE_WRITE.title}"`);
    await page.getByRole("dialog").locator("a[href^='/lessons/the-paused-holder#']").click();
    await page.getByRole("heading", { level: 2, name: STALE_WRITE.title }).first().waitFor();
    await page.getByRole("button", { name: "Play this lesson" }).click();
    assert.equal(await lesson.step(), 1);

    await page.keyboard.press("p");
    await page.getByRole("banner").waitFor({ state: "hidden" });
  }));

test("a URL that is guessed from a label leads to its page", () =>
  browser.visit({ javaScriptEnabled: false }, async (page) => {
    const reached = [];
    for (const guess of ["course", "sandbox", "workshop", "recipes", "deploy"]) {
      assert.equal((await page.goto(`/${guess}`)).status(), 200, guess);
      const { pathname, hash } = new URL(page.url());
      reached.push(pathname + hash);
    }
    assert.deepEqual(reached, ["/#course", "/lab", "/room", "/in-our-system", "/docs/deployment"]);
  }));
