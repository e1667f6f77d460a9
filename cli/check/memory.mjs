// Caps the memory of a workerd process. Local workerd has no limit, and V8's heap limit ignores typed arrays.

import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { onRuntimeSpawn } from "../serve/runtime-process.mjs";

/** @import { ChildProcess } from "node:child_process" */

const LIMIT_MB = 1024;
/** More than the runtime needs for a correct solution and its uncollected garbage. */
const HIGH_MB = 320;
const ADVICE = "and Cloudflare allows 128 MB. Look for a collection that grows without bound.";
/** Other systems need a new process for each measurement. */
const POLL_MS = process.platform === "linux" ? 50 : 500;

/** @type {AsyncLocalStorage<(child: ChildProcess) => void>} */
const spawnHandler = new AsyncLocalStorage();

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

/** Watches the memory of one workerd process. */
export class MemoryMonitor {
  #peakMb = 0;
  #exceeded = new AbortController();
  /** Aborted, with the error to report, when the process exceeds the limit and is killed. */
  signal = this.#exceeded.signal;

  /**
   * @template T
   * @param {() => T} start spawns the process
   */
  watch(start) {
    return spawnHandler.run((child) => void this.#poll(child), start);
  }

  /**
   * Describes the memory in use, if it could explain a hang or a crash. Either can come before the limit does: memory
   * may grow slowly, or the computer may have less of it.
   */
  describeHighUse() {
    if (this.#peakMb < HIGH_MB) return undefined;
    return `It was running out of memory: the runtime had reached ${Math.round(this.#peakMb)} MB, ${ADVICE}`;
  }

  /** @param {ChildProcess} child */
  async #poll(child) {
    while (child.exitCode === null && child.signalCode === null) {
      const usedMb = (await residentKilobytes(child.pid).catch(() => NaN)) / 1024;
      if (usedMb > this.#peakMb) this.#peakMb = usedMb;
      if (usedMb > LIMIT_MB) {
        this.#exceeded.abort(new Error(`Your code ran out of memory: the checker allows ${LIMIT_MB} MB, ${ADVICE}`));
        child.kill("SIGKILL");
        return;
      }
      await sleep(POLL_MS, null, { ref: false });
    }
  }
}

onRuntimeSpawn((child) => spawnHandler.getStore()?.(child));
