// Works out the command that starts this installation of the CLI again.

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";

import { NPX, quote, quotePath } from "./shell.mjs";

const SCRIPT = join(import.meta.dirname, "fencepost.mjs");
/** `cargo xtask` sets this to its own name. It works only inside the checkout. */
const WRAPPER = process.env.FENCEPOST_CALLED_AS;

/** The command for the current folder. It has a relative path where one works, so a CI job's replay works anywhere. */
export const launcher = () => WRAPPER || launchFrom(process.cwd());

/** The command for any folder on this computer. */
export const absoluteLauncher = () => launchFrom(undefined);

/** The command that starts a server in a new terminal. */
export const serveCommand = () => `${absoluteLauncher()} serve`;

/** @param {string | undefined} folder */
function launchFrom(folder) {
  const source = npxSource();
  // npm 12 rejects a URL by default. The site may be gone by now, and npx would contact it on every run.
  if (/^https?:/.test(source)) return `${NPX} --allow-remote=all --prefer-offline ${quote(source)}`;
  if (source.startsWith("git")) return `${NPX} --allow-git=all ${quote(source)}`;
  if (!isAbsolute(source) || !existsSync(source)) return `node ${quotePath(pathInside(folder, SCRIPT) ?? SCRIPT)}`;

  // npx resolves a relative path against the enclosing npm project, which may not be the current folder.
  const path = folder === process.env.npm_config_local_prefix && pathInside(folder, source);
  // Without these prefixes, npx would take a relative path for a package's name, and execute an absolute one.
  return `${NPX} ${quote(path ? `./${path}` : `file:${source}`)}`;
}

/**
 * @param {string | undefined} folder
 * @param {string} file
 * @returns {string | undefined} the relative path, if the file is inside the folder
 */
function pathInside(folder, file) {
  const path = folder === undefined ? file : relative(folder, file);
  return isAbsolute(path) || path.split(sep)[0] === ".." ? undefined : path;
}

/** @returns {string} the URL or absolute path from which npx installed the CLI; empty if npx did not install it */
function npxSource() {
  const installation = join(import.meta.dirname, "../..");
  if (basename(dirname(installation)) !== "_npx") return "";
  try {
    const source = JSON.parse(readFileSync(join(installation, "package.json"), "utf8")).dependencies.fencepost;
    return source.startsWith("file:") ? resolve(installation, source.slice("file:".length)) : source;
  } catch {
    return "";
  }
}
