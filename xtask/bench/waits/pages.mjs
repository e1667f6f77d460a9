// The waits of a visitor. Each sample has a new browser, and its memory is that of the tab's process.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { chromium } from "playwright-core";

import { fragmentOf } from "../../../frontend/e2e/sandbox-page.mjs";
import { EVENTS, filledLab } from "./api.mjs";
import { TIMEOUT_MS, peakMb, time } from "./row.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./row.mjs").Context} Context */
/** @typedef {import("./row.mjs").Row} Row */

const POLLING = { polling: 20 };

/**
 * @param {Context} context
 * @param {(page: Page) => Promise<{ size?: number, ms: number }>} visit
 */
export async function inBrowser({ url }, visit) {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu"] });
  try {
    const page = await browser.newPage({ baseURL: url, serviceWorkers: "block", reducedMotion: "reduce" });
    page.setDefaultTimeout(TIMEOUT_MS);
    const sample = await visit(page);
    const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
    const tabs = processInfo.filter(({ type }) => type === "renderer");
    return { ...sample, mb: Math.max(...tabs.map(({ id }) => peakMb(id))) };
  } finally {
    await browser.close();
  }
}

/**
 * Waits until an element's text matches, and returns the match. A locator would poll too rarely.
 * @param {Page} page
 * @param {string} selector
 * @param {RegExp} pattern
 */
async function shown(page, selector, pattern) {
  const match = (/** @type {[string, RegExp]} */ [where, what]) =>
    what.exec(document.querySelector(where)?.textContent ?? "");
  const found = await page.waitForFunction(match, /** @type {[string, RegExp]} */ ([selector, pattern]), POLLING);
  return /** @type {string[]} */ (await found.jsonValue());
}

/**
 * A link to a script, until the diagram has its last row.
 * @param {string} name
 * @param {number[]} sizes
 * @param {(size: number, random: Context["random"]) => string} script
 * @returns {Row}
 */
const scriptRow = (name, sizes, script) => ({
  name,
  sizes,
  measure: (size, context) =>
    inBrowser(context, async (page) => {
      const link = `/lab#${fragmentOf(`${script(size, context.random)}\nnote "The end"`)}`;
      const end = () => shown(page, "#app:not(:has(#shell)) .stage-drawing", /The end/);
      return { ms: await time(() => page.goto(link).then(end)) };
    }),
});

/**
 * @param {number} n
 * @param {() => string} line
 */
const lines = (n, line) => Array.from({ length: n }, line).join("\n");

const LEASED = 'clients A\nlease l\nresource r\nstep s "S"\nA acquire l ttl=30s\n';

/**
 * A search, from the press to its verdict. Its size is the number of states.
 * @param {string} name
 * @param {(random: Context["random"]) => string[]} links For the usual and the large search.
 * @param {RegExp} button
 * @param {RegExp} verdict Captures the number of states.
 * @returns {Row}
 */
const searchRow = (name, links, button, verdict) => ({
  name,
  sizes: [0, 1],
  measure: (index, context) =>
    inBrowser(context, async (page) => {
      await page.goto(links(context.random)[index]);
      await page.locator("#shell").waitFor({ state: "detached" });
      const result = () => shown(page, "main", verdict);
      const ms = await time(() => page.getByRole("button", { name: button }).click().then(result));
      return { ms, size: Number((await result())[1].replaceAll(",", "")) };
    }),
});

/**
 * Waits until a lab's page has drawn this many events.
 * @param {Page} page
 * @param {number} events
 */
function drawn(page, events) {
  const hasAll = (/** @type {number} */ n) =>
    Number(document.querySelector(".lab-transport input")?.getAttribute("max")) >= n;
  return page.waitForFunction(hasAll, events, POLLING);
}

/**
 * @param {"transfers" | "writes"} workload
 * @returns {Row}
 */
const labRow = (workload) => ({
  name: `Open a lab of ${workload}, in events`,
  sizes: EVENTS,
  async measure(size, context) {
    const { lab, events } = await filledLab(workload, size, context);
    return inBrowser(context, async (page) => ({
      ms: await time(() => page.goto(`/labs/${lab}`).then(() => drawn(page, events))),
    }));
  },
});

/**
 * Exports a filled lab, and passes the file to `use`.
 * @param {string} format
 * @param {number} size
 * @param {Context} context
 * @param {(file: string, events: number) => Promise<{ ms: number, mb?: number }>} [use]
 */
async function exportLab(format, size, context, use) {
  const { lab, events } = await filledLab("writes", size, context);
  const folder = mkdtempSync(join(tmpdir(), "fencepost-bench-"));
  try {
    const file = join(folder, "recording.json");
    const sample = await inBrowser(context, async (page) => {
      await page.goto(`/labs/${lab}`);
      await drawn(page, events);
      await page.getByRole("button", { name: "Share" }).click();
      const button = page.getByRole("button", { name: format });
      const download = page.waitForEvent("download");
      return { ms: await time(() => button.click().then(async () => (await download).saveAs(file))) };
    });
    return use ? await use(file, events) : sample;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * @param {string} what
 * @param {string} format The button's label.
 * @returns {Row}
 */
const exportRow = (what, format) => ({
  name: `Export ${what}, in events`,
  sizes: EVENTS,
  measure: (size, context) => exportLab(format, size, context),
});

/** @type {Row[]} */
export const PAGE_ROWS = [
  scriptRow("Open a script, in checked writes", [100, 1_000], (size, random) => {
    const write = (value = random(1e4)) => `A write r v=${value}\nexpect r.v=${value}\nexpect all invariants hold`;
    return `time held\n${LEASED}A claim r\n${lines(size, write)}`;
  }),
  scriptRow("Open a script that waits, in hours", [4, 40], (size) => `${LEASED}wait ${size}h`),
  scriptRow("Open a script with a watchdog, in waits", [40, 400], (size, random) => {
    return `time held\n${LEASED}A watchdog l\n${lines(size, () => `wait ${20 + random(20)}s`)}`;
  }),
  searchRow(
    "Check a transfer model, in states",
    () => ["/break?rules=repaired&callers=1", "/break?rules=repaired"],
    /^Check all schedules/,
    /([\d,]+) states in [\d.]+ s in your browser/,
  ),
  labRow("writes"),
  labRow("transfers"),
  exportRow("a recording", "Recording"),
  exportRow("a transcript", "Transcript"),
  exportRow("a PNG image", "PNG image"),
  exportRow("Mermaid", "Mermaid"),
  {
    name: "Import a recording, in events",
    sizes: EVENTS,
    measure: (size, context) =>
      exportLab("Recording", size, context, (file, events) =>
        inBrowser(context, async (page) => {
          await page.goto("/labs");
          await page.locator("#shell").waitFor({ state: "detached" });
          const input = page.getByLabel("Open a recording");
          return { ms: await time(() => input.setInputFiles(file).then(() => drawn(page, events))) };
        }),
      ),
  },
  {
    name: "Search the site, in words",
    sizes: [2, 20],
    measure: (size, context) =>
      inBrowser(context, async (page) => {
        const words = ["lease", "token", "client", "write", "lock", "retry", "crash", "pause"];
        await page.goto("/docs");
        await page.getByRole("button", { name: "Search the site" }).click();
        const query = lines(size, () => words[context.random(words.length)]).replaceAll("\n", " ");
        const result = () => shown(page, "#search li", /./);
        return { ms: await time(() => page.getByRole("searchbox").fill(query).then(result)) };
      }),
  },
];
