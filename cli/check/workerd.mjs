// Runs one search in its own workerd process.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { convertV4MiniflareOptions, Log, LogLevel, Miniflare } from "miniflare";

import { refuseStart } from "../serve/runtime.mjs";
import { watchRuntimes } from "../serve/watchdog.mjs";
import { MemoryMonitor } from "./memory.mjs";
import { CHECKER } from "./paths.mjs";
import { createStorageFolder } from "./storage.mjs";

/** @import { Program } from "./bundle.mjs" */
/** @import { Report, Update, Verdict } from "./messages.js" */

const RUNTIME = join(import.meta.dirname, "runtime");
const HANG_SECONDS = 10;
export const COMPATIBILITY_DATE = "2026-12-01";

watchRuntimes();

/**
 * @param {string} code
 * @param {string} storage
 * @param {boolean} isThorough
 */
function start(code, storage, isThorough) {
  const scripts = new Set(["driver.mjs", ...readdirSync(RUNTIME).filter((name) => name.endsWith(".mjs"))]);
  return new Miniflare(
    convertV4MiniflareOptions({
      name: "check",
      compatibilityDate: COMPATIBILITY_DATE,
      modulesRoot: RUNTIME,
      modules: [
        ...Array.from(scripts, (name) => ({ type: /** @type {const} */ ("ESModule"), path: join(RUNTIME, name) })),
        { type: "ESModule", path: join(RUNTIME, "learner.js"), contents: code },
        { type: "ESModule", path: join(RUNTIME, "options.js"), contents: `export const isThorough = ${isThorough};` },
        { type: "CompiledWasm", path: join(RUNTIME, "checker.wasm"), contents: readFileSync(CHECKER) },
      ],
      // An eviction would be a crash that the schedule does not know about.
      durableObjects: { HOST: { className: "Host", useSQLite: true, unsafePreventEviction: true } },
      host: "127.0.0.1",
      port: 0,
      cf: false,
      resourcePersistencePath: storage,
      log: new Log(LogLevel.NONE),
      handleStructuredLogs() {},
    }),
  );
}

/**
 * @param {Miniflare} runtime
 * @param {Program} program
 * @param {MemoryMonitor} memory
 * @param {AbortSignal} signal
 */
async function nextReports(runtime, { locate }, memory, signal) {
  const hung = new AbortController();
  // Counts ticks rather than elapsed time, so that suspending the process doesn't look like a hang.
  let seconds = 0;
  const ticker = setInterval(() => ++seconds >= HANG_SECONDS && hung.abort(), 1000);
  try {
    const response = await runtime.dispatchFetch("http://localhost/", {
      signal: AbortSignal.any([signal, hung.signal]),
    });
    const reports = JSON.parse(await response.text(), (_, value) =>
      typeof value === "string" ? locate(value) : value,
    );
    return /** @type {Report[]} */ (reports);
  } catch (cause) {
    signal.throwIfAborted();
    const [symptom, advice] = hung.signal.aborted
      ? [
          `Your code did not yield for ${HANG_SECONDS} seconds.`,
          "Look for an endless loop. Date.now() does not advance while code runs.",
        ]
      : [`The runtime stopped while it ran your code (${cause}).`, "Try again."];
    throw new Error(`${symptom} ${memory.describeHighUse() ?? advice}`, { cause });
  } finally {
    clearInterval(ticker);
  }
}

/**
 * Throws if there is no verdict. Either way, the runtime has stopped when this settles.
 *
 * @param {Program} program
 * @param {(update: Update) => void} onUpdate
 * @param {{ signal?: AbortSignal, isThorough?: boolean }} [options]
 * @returns {Promise<Verdict>}
 */
export async function search(program, onUpdate, { signal = new AbortController().signal, isThorough = false } = {}) {
  const storage = createStorageFolder();
  const memory = new MemoryMonitor();
  const runtime = memory.watch(() => start(program.code, storage.path, isThorough));
  try {
    await runtime.ready.catch((error) => refuseStart(error, 0));
    for (;;) {
      for (const report of await nextReports(runtime, program, memory, AbortSignal.any([signal, memory.signal]))) {
        switch (report.type) {
          case "invalid":
            throw new Error(report.reason);
          case "survived":
          case "failed":
          case "inconclusive":
            return report;
          default:
            onUpdate(report);
        }
      }
    }
  } finally {
    // After a failed start, this repeats that error.
    await runtime.dispose().catch(() => {});
    storage.remove();
  }
}
