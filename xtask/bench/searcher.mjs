// Runs one search in the site's wasm, and prints its result as JSON: node searcher.mjs DIST < REQUEST
// This process stands in for the Web Worker, so the time leaves out loading the wasm, and includes V8's tiering.
import { readFileSync } from "node:fs";

import { loadSearcher } from "../../cli/search/searcher.mjs";

const [dist] = process.argv.slice(2);
const request = readFileSync(0, "utf8");
const search = await loadSearcher(dist);

const start = performance.now();
const message = search(request);
const seconds = (performance.now() - start) / 1000;
const { Ok: progress, Err: problem } = JSON.parse(message);
if (!progress) throw new Error(`the search has failed: ${problem}`);
const { status, n_states } = progress;
console.log(JSON.stringify({ status, n_states, seconds, peak_mb: process.resourceUsage().maxRSS / 1000 }));
