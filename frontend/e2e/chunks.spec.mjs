// Code splitting: what each page downloads, and what happens when a download fails.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HomePage, LessonPage, assertAccessible, browserForTests, openTab } from "./pages.mjs";
import { RunningPage } from "./running-page.mjs";

const browser = browserForTests();
const options = { skip: process.env.FENCEPOST_PROFILE === "dev" && "a development build is not split" };
const SLUG = "the-paused-holder";

/** Turns off prefetching. */
const saveData = (page) =>
  page.addInitScript(() => Object.defineProperty(navigator, "connection", { value: { saveData: true } }));

/** Fails the downloads of a chunk's own file. Returns a function that allows them again. */
async function block(page, chunk) {
  const pattern = `**/app-${chunk}-*.wasm`;
  await page.route(pattern, (route) => route.abort());
  return () => page.unroute(pattern);
}

test("a page downloads only the wasm that it preloads, which its size budget counts", options, () =>
  browser.visit({}, async (page) => {
    await saveData(page);
    const [home, lesson, requested] = [new HomePage(page), new LessonPage(page), []];
    page.on("request", (request) => request.url().endsWith(".wasm") && requested.push(request.url()));
    const assertPreloaded = async () => {
      const preloaded = await page
        .locator("link[href$='.wasm']")
        .evaluateAll((links) => links.map((link) => link.href));
      assert.deepEqual(requested.splice(0).toSorted(), preloaded.toSorted());
      return preloaded;
    };
    await home.open();
    const [, ...chunks] = await assertPreloaded();
    assert.ok(chunks.length === 7 && chunks.every((url) => url.includes("running")));
    // The first move adds only the simulator, which tries each suggestion.
    await home.pauseA();
    await page.getByText("Press Resume on A's card").waitFor();
    for (const url of requested.splice(0)) assert.match(url, /simulator/);
    await lesson.open(SLUG);
    await lesson.run();
    assert.equal((await assertPreloaded()).length, 8);
  }),
);

test("the tabs and their faults need no simulator, and a link waits for it", options, () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "chunk"] }, async (page) => {
    const [system, allow] = [new RunningPage(page), await block(page, "simulator")];
    await system.open();
    await system.press("Fencing token", "stale token");
    await system.press("Pause a client", "B has finished a deposit");
    await system.press(/^Resume A/, "rejects A's stale write");
    await system.says("This result has no suggestion");
    await page.reload();
    await page.getByText("The simulator failed to load").waitFor();
    assert.equal(await page.getByRole("button", { name: "Use the simulator" }).count(), 0);
    await allow();
    await system.press("Retry", "rejects A's stale write");
    assert.match(await system.badge.innerText(), /SIMULATED/);
  }),
);

test("the home page prefetches the lesson's code", options, () =>
  browser.visit({}, async (page) => {
    const [response] = await Promise.all([page.waitForResponse(/\/app-lesson-/), page.goto("/")]);
    assert.match(response.headers()["cache-control"], /immutable/);
  }),
);

test("a lesson survives the failure of each chunk, and a retry recovers", options, () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "chunk"] }, async (page) => {
    const lesson = new LessonPage(page);
    const allowLesson = await block(page, "lesson");
    const allowSimulator = await block(page, "simulator");
    const allowPanels = await block(page, "panels");
    await page.route("**/api/**", (route) => route.abort());
    await page.goto(`/lessons/${SLUG}`);
    await page.getByText("The lab failed to load").waitFor();
    assert.match(await page.getByRole("heading", { level: 1 }).first().innerText(), /paused holder/);

    await allowLesson();
    await page.reload();
    await lesson.ready();
    await lesson.next.click();
    await page.getByText("The simulator failed to load").waitFor();
    await allowSimulator();
    await page.getByRole("button", { name: "Retry" }).click();
    await lesson.ready();
    assert.match(await lesson.badge.innerText(), /SIMULATED/);

    await openTab(page, "Objects");
    await page.getByRole("tabpanel", { name: "Objects" }).getByTestId("chunk-failed").waitFor();
    await assertAccessible(page, "a failed chunk");
    await allowPanels();
    await page.getByRole("button", { name: "Try again" }).click();
    await page.getByRole("tabpanel").getByRole("table").first().waitFor();
    await lesson.run();
  }),
);

test("a part that fails to load offline says so, and loads when the connection is back", options, () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "ERR_INTERNET_DISCONNECTED", "chunk"] }, async (page, context) => {
    const [lesson, allow] = [new LessonPage(page), await block(page, "panels")];
    await lesson.open(SLUG);
    await lesson.run();
    await context.setOffline(true);
    await lesson.next.click();
    await page.getByText("Your connection is down").first().waitFor();
    await allow();
    await context.setOffline(false);
    await page.getByRole("button", { name: "Step A" }).waitFor();
  }),
);

test("a page whose chunk failed loads on retry, even if the first response is a 404", options, () =>
  browser.visit({ networkErrors: ["ERR_FAILED", "chunk", 404] }, async (page) => {
    const allow = await block(page, "tools");
    await page.goto("/progress");
    await page.getByTestId("chunk-failed").waitFor();
    await allow();
    // The route stays in place, because removing it would race the page's immediate retry.
    let nRequests = 0;
    await page.route("**/app-tools-*.wasm", (route) => {
      nRequests += 1;
      return nRequests === 1 ? route.fulfill({ status: 404 }) : route.continue();
    });
    await page.getByRole("button", { name: "Try again" }).click();
    assert.match(await page.getByRole("heading", { level: 1 }).innerText(), /progress/i);
    assert.equal(nRequests, 2);
  }),
);

test("a slow start, which checks for missing files, downloads the lesson only once", options, () =>
  browser.visit({}, async (page) => {
    const downloads = [];
    page.on("request", (request) => request.url().endsWith(`${SLUG}.json`) && downloads.push(request));
    const checkOf = (name) => page.waitForRequest((it) => it.resourceType() === "fetch" && it.url().includes(name));
    const [hasBegun, hasEnded] = [checkOf("/early-"), checkOf("/site-")];
    await page.route("**/app-lesson-*.wasm", (route) => hasBegun.then(() => route.continue()));
    await new LessonPage(page).open(SLUG);
    await hasEnded;
    assert.equal(downloads.length, 1);
  }),
);
