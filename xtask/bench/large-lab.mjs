// Measures the time and memory needed to open a lab whose log is full (20,000 events).
//
//   node xtask/bench/large-lab.mjs [--workload transfers|writes] [--visits N] URL...
//
// Each URL is a server without an hourly limit, on which the script fills a new lab, or the page of
// an existing lab. Visits alternate between the URLs, each in a new browser. Ratios are relative to
// the first URL. Linux only, because memory is read from /proc.

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";

import { chromium } from "playwright-core";

/** Just below the limit, so that the lab does not reject the last round of the workload. */
const EVENTS = 19_950;

/** @typedef {(path: string, body: object) => Promise<any>} Post */

/** @type {Record<string, (post: Post, round: number) => Promise<void>>} */
const WORKLOADS = {
  /** Many objects: each transfer has its own coordinator. */
  async transfers(post, round) {
    const legs = [
      { account: "alice", delta: -1 },
      { account: "bob", delta: 1 },
    ];
    if (round === 0) {
      for (const { account } of legs) await post(`accounts/${account}/open`, { balance: 10_000 });
    }
    await post(`transactions/t${round}/run`, { legs });
  },
  /** Two objects, whose records change with almost every event. */
  async writes(post, round) {
    const { token } = await post("leases/orders/acquire", { holder: "A", nonce: `n${round}`, ttl_ms: 60_000 });
    const grant = { lease: "orders", token };
    await post("resources/ledger/claim", grant);
    await post("resources/ledger/write", { ...grant, key: "count", value: round, write_id: `w${round}` });
    await post("leases/orders/release", { token });
  },
};

/**
 * @param {string} url
 * @param {object} body
 */
async function send(url, body) {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`POST ${url} returned ${response.status}: ${await response.text()}`);
  return response;
}

/**
 * Fills a new lab and returns the URL of its page.
 * @param {string} origin
 * @param {string} workload
 */
async function fillLab(origin, workload) {
  const { lab } = await (await send(`${origin}/api/labs`, {})).json();
  console.error(`Filling ${origin}/labs/${lab} with ${workload}`);
  let logged = 0;
  /** @type {Post} */
  const post = async (path, body) => {
    const response = await send(`${origin}/api/labs/${lab}/${path}`, body);
    logged = Number(response.headers.get("fencepost-seq"));
    return response.json();
  };
  const isFull = () => logged >= EVENTS;
  for (let round = 0; !isFull(); round += 1) await WORKLOADS[workload](post, round);
  return `${origin}/labs/${lab}`;
}

/** Runs in the page, and exposes its wasm memory. That never shrinks, so its size is also its peak. */
function exposeWasmMemory() {
  const { instantiateStreaming } = WebAssembly;
  WebAssembly.instantiateStreaming = async (source, imports) => {
    const result = await instantiateStreaming(source, imports);
    const { memory } = result.instance.exports;
    if (memory) Object.assign(globalThis, { wasmMemory: memory });
    return result;
  };
}

/**
 * Opens a lab, and measures until the page has drawn its last event.
 * @param {string} url
 * @returns {Promise<Record<string, number>>}
 */
async function visit(url) {
  const { last_seq: events } = await (await fetch(url.replace("/labs/", "/api/labs/"))).json();
  const executablePath = process.env.CHROMIUM ?? "/usr/bin/chromium";
  const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-gpu"] });
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: "block" });
    let requests = 0;
    page.on("request", (request) => (requests += Number(request.url().includes("/events?"))));
    await page.addInitScript(exposeWasmMemory);
    await page.goto(url, { waitUntil: "commit" });
    await page.waitForFunction(
      (last) => Number(document.querySelector(".lab-transport input")?.getAttribute("max")) >= last,
      events,
      { timeout: 180_000, polling: 50 },
    );
    const ms = await page.evaluate(async () => {
      await new Promise((painted) => requestAnimationFrame(() => setTimeout(painted)));
      return performance.now();
    });
    const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
    const [tab] = processInfo.filter(({ type }) => type === "renderer").toSorted((a, b) => b.cpuTime - a.cpuTime);
    const peakKiB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${tab.id}/status`, "utf8"))?.[1]);
    return {
      events,
      "log requests": requests,
      "time, ms": ms,
      "tab CPU time, ms": tab.cpuTime * 1000,
      "tab peak RSS, MiB": peakKiB / 1024,
      "wasm heap, MiB": Number(await page.evaluate("wasmMemory.buffer.byteLength")) / 2 ** 20,
    };
  } finally {
    await browser.close();
  }
}

/** @param {number[]} numbers */
const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { workload: { type: "string", default: "transfers" }, visits: { type: "string", default: "3" } },
});
if (positionals.length === 0 || !Object.hasOwn(WORKLOADS, values.workload) || !(Number(values.visits) >= 1)) {
  console.error("Usage: node xtask/bench/large-lab.mjs [--workload transfers|writes] [--visits N] URL...");
  process.exit(2);
}

const labs = await Promise.all(
  positionals.map(async (url) => ({
    url: url.includes("/labs/") ? url : await fillLab(new URL(url).origin, values.workload),
    visits: /** @type {Record<string, number>[]} */ ([]),
  })),
);
for (let round = 0; round < Number(values.visits); round += 1) {
  console.error(`Visit ${round + 1} of ${values.visits}`);
  for (const lab of labs) lab.visits.push(await visit(lab.url));
}
for (const { url, visits } of labs) {
  console.log(`\n${url}`);
  for (const metric of Object.keys(visits[0])) {
    const samples = visits.map((result) => Math.round(result[metric]));
    const ratio = median(samples) / median(labs[0].visits.map((result) => result[metric]));
    const spread = `${Math.min(...samples)} to ${Math.max(...samples)}`;
    console.log(
      `  ${metric.padEnd(18)} ${String(median(samples)).padStart(6)}  ratio ${ratio.toFixed(2)}  (${spread})`,
    );
  }
}
