// Builds the shell command that replays one case of a trial.

import { readFileSync } from "node:fs";
import { isAbsolute, join, relative } from "node:path";

/**
 * Quotes an argument for a POSIX shell. On Windows it follows the C runtime's rules.
 *
 * @param {string} word
 * @param {NodeJS.Platform} platform
 */
export function quote(word, platform = process.platform) {
  if (platform !== "win32") return /^[\w./-][\w@+=:,./-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  return /^[\w+=:./\\-]+$/.test(word) ? word : `"${word.replace(/(\\*)"/g, '$1$1\\"').replace(/\\+$/, "$&$&")}"`;
}

/**
 * The npx command for a package.
 *
 * @param {string} spec a path or URL, as npx recorded it
 */
export function npxCommand(spec) {
  // Without "./", npx would treat a relative path as a package name or a GitHub repository.
  const path = isAbsolute(spec) ? relative(process.cwd(), spec) || "." : undefined;
  if (path) return `npx ${quote(isAbsolute(path) || /^\.\.?([\\/]|$)/.test(path) ? path : `./${path}`)}`;
  return `npx ${spec.startsWith("git") ? "--allow-git=all " : ""}${quote(spec)}`;
}

/** The command that started this CLI. npx records its argument next to the packages it installs. */
export function launcher() {
  if (process.env.FENCEPOST_CALLED_AS) return process.env.FENCEPOST_CALLED_AS;
  try {
    const manifest = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8"));
    return npxCommand(manifest._npx.packages[0]);
  } catch {
    return `node ${quote(relative(process.cwd(), process.argv[1]))}`;
  }
}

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
