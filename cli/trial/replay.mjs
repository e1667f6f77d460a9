// Builds the shell command that replays one case of a trial.

import { readFileSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";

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
 * @param {string} spec an absolute path, a URL or a package name
 * @param {string} folder where the command will be run
 */
export function npxCommand(spec, folder = ".") {
  if (isAbsolute(spec)) {
    const path = relative(folder, spec);
    // npx tries to execute a path that leaves the folder, unless it has the prefix "file:".
    const isOutside = isAbsolute(path) || path.split(sep)[0] === "..";
    // Without "./", npx would treat a relative path as a package name or a GitHub repository.
    return `npx ${quote(isOutside ? `file:${spec}` : `./${path}`)}`;
  }
  // npm 12 rejects a URL by default. The site may be gone by now, and npx would contact it on every run.
  if (HTTP_URL.test(spec)) return `npx --allow-remote=all --prefer-offline ${quote(spec)}`;
  return `npx ${spec.startsWith("git") ? "--allow-git=all " : ""}${quote(spec)}`;
}

/**
 * The command that started this CLI. npx records its source next to the packages it installs.
 *
 * @param {string} folder where the command will be run
 */
export function launcher(folder = ".") {
  if (process.env.FENCEPOST_CALLED_AS) return process.env.FENCEPOST_CALLED_AS;
  try {
    const installation = join(import.meta.dirname, "../../..");
    const { _npx, dependencies } = JSON.parse(readFileSync(join(installation, "package.json"), "utf8"));
    // `_npx` has the argument as typed, so a path in it may not be valid here. npm 10 does not write it.
    const source = dependencies.fencepost;
    if (source.startsWith("file:")) return npxCommand(resolve(installation, source.slice("file:".length)), folder);
    return npxCommand(HTTP_URL.test(source) || source.startsWith("git") ? source : _npx.packages[0], folder);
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
