// Runs one search in the site's wasm, and prints its result as JSON: node searcher.mjs DIST < REQUEST
// This process stands in for the Web Worker, so the time leaves out loading the wasm, and includes V8's tiering.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [dist] = process.argv.slice(2);
const request = readFileSync(0, "utf8");

/** @type {string[]} */
const messages = [];
const scope = Object.assign(globalThis, {
  /** @param {string} path */
  fetch: async (path) =>
    new Response(readFileSync(join(dist, path)), { headers: { "content-type": "application/wasm" } }),
  /** @param {string} text */
  postMessage: (text) => messages.push(text),
  /** @param {{ data: string }} _event */
  onmessage: (_event) => {},
});
const script = readdirSync(dist).find((name) => /^searcher-.*\.js$/.test(name)) ?? "searcher.js";
await import(pathToFileURL(join(dist, script)).href);

const start = performance.now();
scope.onmessage({ data: request });
const seconds = (performance.now() - start) / 1000;
const { Ok: progress, Err: problem } = JSON.parse(messages.at(-1) ?? "{}");
if (!progress) throw new Error(`the search has failed: ${problem}`);
const { status, n_states } = progress;
console.log(JSON.stringify({ status, n_states, seconds, peak_mb: process.resourceUsage().maxRSS / 1000 }));
