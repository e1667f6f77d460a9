// Builds the shell command that replays one case of a trial.

import { readFileSync } from "node:fs";
import { isAbsolute, join, relative } from "node:path";

const HTTP_URL = /^https?:/;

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
 * @param {string} folder where the command will be run
 */
export function npxCommand(spec, folder = ".") {
  // Without "./", npx would treat a relative path as a package name or a GitHub repository.
  const path = isAbsolute(spec) ? relative(folder, spec) || "." : undefined;
  if (path) return `npx ${quote(isAbsolute(path) || /^\.\.?([\\/]|$)/.test(path) ? path : `./${path}`)}`;
  // npm 12 rejects a URL by default. The site may be gone by now, and npx would contact it on every run.
  if (HTTP_URL.test(spec)) return `npx --allow-remote=all --prefer-offline ${quote(spec)}`;
  return `npx ${spec.startsWith("git") ? "--allow-git=all " : ""}${quote(spec)}`;
}

/**
 * The command that started this CLI. npx records its argument next to the packages it installs.
 *
 * @param {string} folder where the command will be run
 */
export function launcher(folder = ".") {
  if (process.env.FENCEPOST_CALLED_AS) return process.env.FENCEPOST_CALLED_AS;
  try {
    const { _npx, dependencies } = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package.json"), "utf8"));
    // npm 10 records only the dependency.
    return npxCommand(HTTP_URL.test(dependencies.fencepost) ? dependencies.fencepost : _npx.packages[0], folder);
  } catch {
    return `node ${quote(relative(folder, process.argv[1]))}`;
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
