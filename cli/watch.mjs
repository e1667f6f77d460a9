// Reruns a task when a source file changes.

import { once } from "node:events";
import { basename } from "node:path";

import chokidar from "chokidar";

const SOURCE = /^[^.].*\.([cm]?[jt]s|json|sql|txt)$/;

/**
 * Runs the task now and after each change. A change cancels a run that is still in progress.
 *
 * @param {string | string[]} paths a folder of source files, or files with any names
 * @param {(signal: AbortSignal) => Promise<void>} task must not reject
 */
export async function watch(paths, task) {
  const watcher = chokidar.watch(paths, {
    // Network drives send no events.
    backend: "polling",
    ignoreInitial: true,
    ignorePermissionErrors: true,
    ignored: (path, stats) => !Array.isArray(paths) && Boolean(stats?.isFile()) && !SOURCE.test(basename(path)),
  });
  await once(watcher, "ready");
  for (;;) {
    const controller = new AbortController();
    const running = task(controller.signal);
    await once(watcher, "all");
    controller.abort();
    await running;
  }
}
