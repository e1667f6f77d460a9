// Builds the shell command that replays one case of a trial.

import { launcher } from "../launcher.mjs";
import { quote } from "../shell.mjs";

/**
 * @param {string} task
 * @param {{ id: string, seed?: string }} trialCase
 * @param {{ at?: string, "start-timeout"?: string }} options
 * @param {string[]} command
 */
export function replayCommand(task, { id, seed }, options, command) {
  const values = { only: id, seed, at: options.at, "start-timeout": options["start-timeout"] };
  const flags = Object.entries(values).flatMap(([name, value]) => {
    if (value === undefined) return [];
    return value.startsWith("-") ? [`--${name}=${value}`] : [`--${name}`, value];
  });
  return `${launcher()} ${["trial", task, ...flags, "--", ...command].map((word) => quote(word)).join(" ")}`;
}
