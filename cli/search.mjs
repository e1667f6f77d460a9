// `fencepost search`: checks models with the sandbox's own compiler and search, without a server.

import { once } from "node:events";
import { statSync } from "node:fs";
import { styleText } from "node:util";
import { Worker } from "node:worker_threads";

import { writeReport } from "./junit.mjs";
import { launcher } from "./launcher.mjs";
import { refuse } from "./refuse.mjs";
import { shutDown } from "./shutdown.mjs";
import { readText } from "./text.mjs";
import { EXIT } from "./trial/exit.mjs";

/**
 * @typedef {import("./junit.mjs").Outcome} Outcome
 * @typedef {import("./junit.mjs").Case & { markdown: string }} Result
 * @typedef {{ watch?: boolean, markdown?: boolean, junit?: string }} Options
 */

/** A larger file is rejected unread. A model's own limit is far lower. */
const FILE_BYTES_MAX = 1_000_000;

/** @type {Record<string, Outcome>} */
const OUTCOMES = {
  Holds: "held",
  Broken: "broke",
  Stuck: "broke",
  Inconclusive: "proved_nothing",
  Incomplete: "proved_nothing",
};

/**
 * Each outcome's word and color. The first one that any file has sets the exit code.
 * @type {[Outcome, string, "red" | "yellow" | "green"][]}
 */
const SEVERITIES = [
  ["error", "could not run", "red"],
  ["broke", "failed", "red"],
  ["proved_nothing", "inconclusive", "yellow"],
  ["held", "held", "green"],
];

/**
 * @param {string[]} paths
 * @param {Options} options
 */
export async function search(paths, options) {
  // A pattern such as *.ts also matches the declarations beside a model.
  const files = paths.filter((path) => !path.endsWith(".d.ts"));
  if (files.length === 0) {
    refuse(`Name a model's file: ${launcher()} search FILE…\nTo write a starter, run: ${launcher()} init model FOLDER`);
  }
  if (!options.watch) return shutDown(await searchAll(files, options, new AbortController().signal));
  const { watch } = await import("./watch.mjs");
  await watch(files, async (signal) => {
    console.clear();
    await searchAll(files, options, signal).catch((error) => signal.aborted || console.error(error.message));
    if (!signal.aborted) console.error("\nWatching for changes. Press Ctrl+C to stop.\n");
  });
}

/**
 * Prints each result as soon as it is known, and returns the exit code.
 *
 * @param {string[]} files
 * @param {Options} options
 * @param {AbortSignal} signal
 */
async function searchAll(files, { markdown, junit }, signal) {
  // The thread loads its wasm while this one compiles the first file.
  const thread = new Thread();
  const start = performance.now();
  /** @type {Result[]} */
  const results = [];
  try {
    for (const file of files) {
      for await (const result of resultsOf(file, thread, signal)) {
        console.log(`${results.length > 0 ? "\n" : ""}${markdown ? result.markdown.trimEnd() : text(result)}`);
        results.push(result);
      }
    }
  } finally {
    thread.stop();
  }
  const counts = SEVERITIES.map(([outcome, word]) => ({
    outcome,
    word,
    n: results.filter((result) => result.outcome === outcome).length,
  })).filter(({ n }) => n > 0);
  if (results.length > 1 && !markdown) console.log(`\n${counts.map(({ n, word }) => `${n} ${word}`).join(", ")}`);
  try {
    const suite = { name: "search", classname: "fencepost.search", seconds: (performance.now() - start) / 1000 };
    if (junit) writeReport(junit, suite, results);
  } catch (error) {
    refuse(`Cannot write the report: ${/** @type {Error} */ (error).message}. Choose another path with --junit.`);
  }
  return EXIT[counts[0].outcome];
}

/**
 * Yields a result for each of the file's variants that has jobs.
 *
 * @param {string} file
 * @param {Thread} thread
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Result>}
 */
async function* resultsOf(file, thread, signal) {
  const { searchRequests, printSearch } = await loadPlayer();
  try {
    const requests = JSON.parse(await searchRequests(file, read(file)));
    for (const request of requests) {
      const start = performance.now();
      const printed = JSON.parse(await printSearch(file, request, await thread.search(request, signal)));
      const { name, status, headline: message, text: details, markdown } = printed;
      const outcome = OUTCOMES[status] ?? "error";
      yield { name, outcome, message, details, markdown, seconds: (performance.now() - start) / 1000 };
    }
  } catch (error) {
    signal.throwIfAborted();
    const details = /** @type {Error} */ (error).message;
    const message = "The search can't run.";
    // An indented block keeps a file's name and its errors as plain text.
    const markdown = `### ${message}\n\n${details.replace(/^/gm, "    ")}`;
    yield { name: file, outcome: "error", message, details, markdown, seconds: 0 };
  }
}

/**
 * The front end's Node API, which the build adds to the package.
 * @returns {Promise<Record<"searchRequests" | "printSearch", (...args: string[]) => Promise<string>>>}
 */
async function loadPlayer() {
  return (await import(new URL("player/player.js", import.meta.url).href)).searchApi();
}

/** @param {string} file */
function read(file) {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats) throw new Error(`${file} does not exist.`);
  if (stats.isDirectory()) throw new Error(`${file} is a folder. Name the models in it.`);
  if (stats.size > FILE_BYTES_MAX) throw new Error(`${file} is larger than 1 MB, which is the limit.`);
  return readText(file);
}

/** @param {Result} result */
function text({ name, outcome, message, details }) {
  const color = SEVERITIES.find(([own]) => own === outcome)?.[2] ?? "red";
  return `${name}: ${styleText(["bold", color], message)}\n\n${details}`.trimEnd();
}

/** Searches off the main thread, so that a change or Ctrl+C can interrupt it. */
class Thread {
  #worker = this.#start();

  #start() {
    const worker = new Worker(new URL("search/thread.mjs", import.meta.url));
    const failed = once(worker, "error").then(([error]) => Promise.reject(error));
    // Only a search reports it.
    failed.catch(() => {});
    return { worker, failed };
  }

  /**
   * @param {string} request
   * @param {AbortSignal} signal
   * @returns {Promise<string>} the searcher's last message
   */
  async search(request, signal) {
    const { worker, failed } = this.#worker;
    worker.postMessage(request);
    try {
      const [message] = await Promise.race([once(worker, "message", { signal }), failed]);
      return message;
    } catch (error) {
      // A failure ends the thread, and the next file needs one.
      if (!signal.aborted) this.#worker = this.#start();
      throw error;
    }
  }

  stop() {
    void this.#worker.worker.terminate();
  }
}
