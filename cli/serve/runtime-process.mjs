// Finds the workerd processes that Miniflare spawns, because Miniflare does not expose them.

import { AsyncResource } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import { basename } from "node:path";

/** @import { ChildProcess } from "node:child_process" */

/**
 * Calls `listener` for each workerd process that starts from now on, in the async context that spawned it.
 *
 * @param {(child: ChildProcess) => void} listener
 */
export function onRuntimeSpawn(listener) {
  subscribe("child_process", (message) => {
    const child = /** @type {{ process: ChildProcess }} */ (message).process;
    const notify = () => {
      if (basename(child.spawnfile).startsWith("workerd")) listener(child);
    };
    child.once("spawn", AsyncResource.bind(notify));
  });
}
