// Measures how long a slow phone waits for a page: node xtask/bench/phone.mjs [FOLDER...]
//
// Each folder is a release build's `dist`; visits alternate between them. The CPU is throttled 4x and
// the network to 1.6 Mbit/s with 150 ms of latency. The cache is cold and files use Brotli level 5.
// Times are medians in ms. "program" is when the app replaces the prerendered page.

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";

import { chromium } from "playwright-core";

const folders = process.argv.length > 2 ? process.argv.slice(2) : ["dist"];
let dist;
const VISITS = 5;
const PATHS = ["/", "/lessons/the-paused-holder"];
const TYPES = { html: "text/html", css: "text/css", js: "text/javascript", json: "application/json", wasm: "application/wasm" };

const compressed = new Map();

function file(path) {
  const name = join(dist, /\.\w+$/.test(path) ? path : `${path === "/" ? "/index" : path}.html`);
  if (!compressed.has(name)) {
    const params = { [constants.BROTLI_PARAM_QUALITY]: 5 };
    compressed.set(name, brotliCompressSync(readFileSync(name), { params }));
  }
  return { type: TYPES[name.split(".").pop()] ?? "application/octet-stream", body: compressed.get(name) };
}

const server = createServer((request, response) => {
  try {
    const { type, body } = file(new URL(request.url, "http://localhost").pathname);
    response.writeHead(200, { "content-type": type, "content-encoding": "br" }).end(body);
  } catch {
    // There is no lab: the machines run in the page.
    response.writeHead(404).end();
  }
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
const origin = `http://127.0.0.1:${server.address().port}`;

/** Milliseconds until there was something to read, and until the program had taken over. */
async function visit(browser, path) {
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
    new PerformanceObserver((list) => {
      seen.request ??= list.getEntries().find(({ name }) => name.endsWith("/api/labs"))?.startTime;
    }).observe({ type: "resource" });
    const look = () => {
      if (document.querySelector("h1")?.checkVisibility()) seen.heading ??= performance.now();
      if (seen.heading && document.readyState !== "loading" && !document.querySelector("#shell")) seen.program ??= performance.now();
      if (!seen.program) requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  });
  await page.goto(origin + path, { waitUntil: "commit" });
  if (path === "/") {
    // The prerendered page remembers this press, and asks for a lab once its wasm has loaded.
    await page.getByRole("button", { name: /Pause A/ }).first().click();
    await page.waitForFunction(() => globalThis.seen.request, null, { timeout: 120_000 });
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
    for (dist of folders) visits.get(dist).push(await visit(browser, path));
  }
  for (const [folder, times] of visits) {
    const of = (what) => median(times.map((one) => one[what]));
    const request = path === "/" ? `, first request ${of("request")}` : "";
    console.log(`${folder} ${path}: first paint ${of("paint")}, heading ${of("heading")}, program ${of("program")}${request}`);
  }
}
await browser.close();
server.close();
