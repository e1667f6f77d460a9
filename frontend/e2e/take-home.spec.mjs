// Tests the pages of the reference Workers and the exercises, and the schedule viewer.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { startViewer } from "../../cli/check/viewer.mjs";
import { placesOf } from "../../worker/server.mjs";
import { SERVER_DOWN } from "./errors.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";

const browser = browserForTests();
const PHONE = { viewport: { width: 390, height: 844 } };

const read = (path) => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
const SCHEDULE = JSON.parse(/```json(.*?)```/s.exec(read("docs/schedules.md"))[1]);

async function assertUsableOnPhone(page) {
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width);
  await assertAccessible(page, page.url());
}

test("a debrief links to a safeguard's lines, and Copy yields the exact file", () =>
  browser.visit({ ...PHONE, permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    const requests = [];
    page.on("request", (request) => requests.push(request.url()));
    const lesson = await (await page.request.get("/lessons/the-paused-holder.json")).json();
    const links = [...lesson.debrief_html.matchAll(/href="(\/examples\/(\w+)\/[^"]+)">([\w.]+):(\d+)–(\d+)/g)];
    assert.equal(links.length, 2);
    for (const [, url, project, file, first, last] of links) {
      const source = read(`lessons/examples/${project}/src/${file}`);
      const lines = source.split(/(?<=\n)/);
      await page.goto(url);
      assert.match(lines[first - 1], /Fencing check/);
      assert.equal(await page.locator(":target").textContent(), lines.slice(first - 1, last).join(""));
      await page.locator(`a[href='#L${last}']`).click();
      assert.equal(await page.locator(":target").textContent(), lines[last - 1]);
      await page.getByRole("button", { name: "Copy" }).click();
      await page.getByText("Copied").waitFor();
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), source.trimEnd());
    }
    await assertUsableOnPhone(page);
    assert.ok(!requests.some((url) => url.endsWith(".wasm")));
  }));

test("each exercise is linked from its lesson, and hides its hints and solution without JavaScript", () =>
  browser.visit({ javaScriptEnabled: false }, async (page) => {
    const exercises = JSON.parse(read("lessons/exercises/exercises.json"));
    await page.goto("/exercises");
    for (const { name, title, lesson } of exercises) {
      const { debrief_html } = await (await page.request.get(`/lessons/${lesson}.json`)).json();
      assert.ok(debrief_html.includes(`href="/exercises/${name}"`), lesson);
      await page.getByRole("link", { name: title, exact: true }).first().click();
      await page.waitForURL(`/exercises/${name}`);
      const file = (path) => read(`lessons/exercises/${name}/${path}`);
      const listings = () => page.locator(".listing-file code:visible").allTextContents();
      assert.equal(await page.locator("details:not([open])").count(), file("hints.md").match(/^## /gm).length + 1);
      assert.deepEqual(await listings(), [file("starter.ts")]);
      await page.getByText("Show the solution").click();
      assert.deepEqual(await listings(), [file("starter.ts"), file("solution.ts")]);
    }
  }));

test("a schedule file shows its messages and rows, and survives a bad file and a reload", () =>
  browser.visit(PHONE, async (page) => {
    const choose = (text) =>
      page
        .getByLabel("Open a schedule file")
        .setInputFiles({ name: "schedule.json", mimeType: "application/json", buffer: Buffer.from(text) });
    const heading = page.getByRole("heading", { name: "Invariant violated: <b>Once</b>" });
    await page.goto("/schedule");
    await page.getByText("Sample: the starter code").waitFor();
    await choose(
      JSON.stringify({
        ...SCHEDULE,
        events: SCHEDULE.events.with(-1, { ...SCHEDULE.events.at(-1), at_ms: 2_728_740_300 }),
      }),
    );
    await page.getByText("ledger · 31 days 13 h").waitFor();
    await choose(JSON.stringify({ ...SCHEDULE, invariant: "<b>Once</b>" }));
    await heading.waitFor();
    const rows = () => page.getByRole("region", { name: "Storage" }).locator("tbody tr").allTextContents();
    assert.deepEqual(await rows(), ['"total"2']);
    await page.getByRole("slider").press("ArrowLeft");
    await page.getByText("Event 5 of 6").waitFor();
    assert.deepEqual(await rows(), ['"total"1removed', '"total"2added']);
    await assertUsableOnPhone(page);
    await page.getByRole("region", { name: "Timeline" }).getByText("write(w1)", { exact: true }).click();
    await page.getByText("Event 1 of 6").waitFor();
    assert.deepEqual(await rows(), []);

    await choose('{"schedule":1,');
    await page.getByRole("alert").getByText("not a schedule").waitFor();
    assert.ok(await heading.isVisible());
    await page.reload();
    await heading.waitFor();
  }));

test("the checker's viewer shows each new result, and keeps the last one when the checker exits", async (t) => {
  const viewer = await startViewer({ site: placesOf().dist });
  t.after(() => viewer.close());
  await browser.visit({ networkErrors: SERVER_DOWN }, async (page) => {
    viewer.show(SCHEDULE);
    await page.goto(viewer.url);
    await page.getByText("Event 6 of 6").waitFor();
    viewer.show(null);
    await page.getByText("no failing schedule").waitFor();
    viewer.show(SCHEDULE);
    await page.getByText("Event 6 of 6").waitFor();
    viewer.show({ ...SCHEDULE, events: SCHEDULE.events.slice(0, 3) });
    await page.getByText("Event 3 of 3").waitFor();
    await page.getByRole("slider").getByText("write(w1)", { exact: true }).click();
    await page.keyboard.press("ArrowRight");

    assert.equal((await page.request.get(viewer.url, { headers: { host: "other.invalid" } })).status(), 403);
    assert.equal((await page.request.get(new URL("/docs/..%2findex.html", viewer.url).href)).status(), 404);
    await viewer.close();
    await page.getByRole("alert").getByText("no longer updates").waitFor();
    await page.getByText("Event 2 of 3").waitFor();
  });
});
