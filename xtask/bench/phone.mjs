// Measures how long a slow phone waits for a page: node xtask/bench/phone.mjs [FOLDER...]
//
// Each folder is a release build's `dist`, beside its `worker/build`; visits alternate between them. The CPU
// is throttled 4x and the network to 1.6 Mbit/s with 150 ms of latency. The browser's cache is cold.
// Times are medians in ms. "program" is when the app replaces the prerendered page. "result" is when a
// lesson has played its first step, for a learner who presses Start at once. On the home page the learner
// presses Run at once: "request" is when its first API request is sent, and "acquire" is the first client's.

import { resolve } from "node:path";

import { chromium } from "playwright-core";

import { start } from "../../worker/server.mjs";

const folders = process.argv.length > 2 ? process.argv.slice(2) : ["dist"];
const VISITS = 5;
const PATHS = ["/lessons/the-paused-holder", "/"];

const servers = new Map();
for (const folder of folders) {
  servers.set(folder, await start({ dist: resolve(folder), build: resolve(folder, "../worker/build") }));
}

/** Milliseconds until there was something to read, and until the program had taken over. */
async function visit(browser, origin, path) {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 }, serviceWorkers: "block" });
  const page = await context.newPage();
  const client = await context.newCDPSession(page);
  await client.send("Network.enable");
  const bytesPerSecond = 1.6e6 / 8;
  const line = { offline: false, latency: 150, downloadThroughput: bytesPerSecond, uploadThroughput: bytesPerSecond };
  await client.send("Network.emulateNetworkConditions", line);
  await client.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  await page.addInitScript(() => {
    globalThis.seen = {};
    const look = () => {
      if (document.querySelector("h1")?.checkVisibility()) seen.heading ??= performance.now();
      if (seen.heading && document.readyState !== "loading" && !document.querySelector("#shell")) seen.program ??= performance.now();
      if (!seen.program) requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
    new PerformanceObserver((entries) => {
      for (const { name, startTime } of entries.getEntries()) {
        if (name.includes("/api/")) seen.request ??= startTime;
        if (name.endsWith("/acquire")) seen.acquire ??= startTime;
      }
    }).observe({ type: "resource" });
  });
  await page.goto(origin + path, { waitUntil: "commit" });
  if (path === "/") {
    await page.getByRole("button", { name: "Run", exact: true }).click();
    await page.waitForFunction(() => seen.acquire, null, { timeout: 120_000 });
  } else {
    // The prerendered page remembers this press.
    await page.locator("[data-start]").first().click();
    const hasPlayed = () =>
      document.querySelector("[data-testid=next]:not([data-walking])") &&
      document.querySelector(".stage-caption")?.textContent.includes("then releases it") &&
      (seen.result = performance.now());
    await page.waitForFunction(hasPlayed, null, { timeout: 120_000 });
  }
  await page.waitForFunction(() => globalThis.seen?.program, null, { timeout: 120_000 });
  const seen = await page.evaluate(() => ({
    paint: performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
    ...seen,
  }));
  await context.close();
  return seen;
}

const median = (numbers) => Math.round(numbers.toSorted((a, b) => a - b)[numbers.length >> 1]);

const executablePath = process.env.CHROMIUM ?? "/usr/bin/chromium";
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-gpu"] });
for (const path of PATHS) {
  const visits = new Map(folders.map((folder) => [folder, []]));
  for (let nth = 0; nth < VISITS; nth += 1) {
    for (const [folder, { url }] of servers) visits.get(folder).push(await visit(browser, url, path));
  }
  for (const [folder, times] of visits) {
    const of = (what) => median(times.map((one) => one[what]));
    const result = path === "/" ? `, request ${of("request")}, acquire ${of("acquire")}` : `, result ${of("result")}`;
    console.log(`${folder} ${path}: first paint ${of("paint")}, heading ${of("heading")}, program ${of("program")}${result}`);
  }
}
await browser.close();
for (const server of servers.values()) await server.stop();
