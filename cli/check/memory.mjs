// Caps the memory of a workerd process. Local workerd has no limit, and V8's heap limit ignores typed arrays.

import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { onRuntimeSpawn } from "../serve/runtime-process.mjs";

/** @import { ChildProcess } from "node:child_process" */

export const MEMORY_LIMIT_MB = 1024;
/** Other systems need a new process for each measurement. */
const POLL_MS = process.platform === "linux" ? 50 : 500;

/** @type {AsyncLocalStorage<() => void>} */
const exceededHandler = new AsyncLocalStorage();

/**
 * @param {number | undefined} pid
 * @returns {Promise<number>} NaN if the process has exited
 */
async function residentKilobytes(pid) {
  const run = async (/** @type {string} */ file, /** @type {string[]} */ ...args) =>
    (await promisify(execFile)(file, args, { windowsHide: true })).stdout.trim();
  if (process.platform === "linux") {
    return Number(/^VmRSS:\s*(\d+)/m.exec(await readFile(`/proc/${pid}/status`, "utf8"))?.[1]);
  }
  if (process.platform !== "win32") return Number(await run("ps", "-o", "rss=", "-p", String(pid)));
  // The last field is like "12,345 K", with the locale's separator.
  const row = await run("tasklist", "/fi", `PID eq ${pid}`, "/fo", "csv", "/nh");
  return Number(row.split('","').at(-1)?.replaceAll(/\D/g, ""));
}

/**
 * @param {ChildProcess} child
 * @param {() => void} onExceeded
 */
async function enforceLimit(child, onExceeded) {
  while (child.exitCode === null && child.signalCode === null) {
    if ((await residentKilobytes(child.pid).catch(() => NaN)) > MEMORY_LIMIT_MB * 1024) {
      onExceeded();
      child.kill("SIGKILL");
      return;
    }
    await sleep(POLL_MS, null, { ref: false });
  }
}

onRuntimeSpawn((child) => {
  const onExceeded = exceededHandler.getStore();
  if (onExceeded) void enforceLimit(child, onExceeded);
});

/**
 * Kills the workerd process that `start` spawns if it ever exceeds the limit.
 *
 * @template T
 * @param {() => T} start
 * @param {() => void} onExceeded
 */
export const withMemoryLimit = (start, onExceeded) => exceededHandler.run(onExceeded, start);
