// A thread that answers each search's request. Only terminating it interrupts a search.

import { join } from "node:path";
import { parentPort } from "node:worker_threads";

import { loadSearcher } from "./searcher.mjs";

const search = await loadSearcher(join(import.meta.dirname, "../page"));
parentPort?.on("message", (request) => parentPort?.postMessage(search(request)));
