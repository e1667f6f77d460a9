// Reruns a task when a source file changes.

import { readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const POLL_MS = 250;

/**
 * Polling still works when an editor replaces a file or the folder, and on network drives.
 *
 * @param {string} folder
 */
function snapshot(folder) {
  try {
    return readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((path) => /^[^.].*\.([cm]?[jt]s|json|sql|txt)$/.test(basename(path)))
      .map((path) => `${path} ${statSync(join(folder, path), { throwIfNoEntry: false })?.ctimeMs}`)
      .join("\n");
  } catch {
    // The task reports a missing folder.
    return "";
  }
}

/**
 * Runs the task now and after each change. A change cancels a run that is still in progress.
 *
 * @param {string} folder
 * @param {(signal: AbortSignal) => Promise<void>} task must not reject
 */
export async function watch(folder, task) {
  for (;;) {
    const before = snapshot(folder);
    const controller = new AbortController();
    const running = task(controller.signal);
    while (snapshot(folder) === before) await sleep(POLL_MS);
    controller.abort();
    await running;
  }
}
