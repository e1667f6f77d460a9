// Writes a new project from templates, and never overwrites a file.

import {
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";

import { whyUnwritable } from "./files.mjs";
import { refuse } from "./refuse.mjs";

/** @typedef {Record<string, string>} Files contents by relative path */

/**
 * Reads the text files in a folder and its subfolders, except the metadata that macOS adds.
 *
 * @param {string} folder
 * @param {string} [prefix] added to each path, such as `src/`
 * @returns {Files}
 */
export function readFiles(folder, prefix = "") {
  return Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.name !== ".DS_Store")
      .flatMap((entry) =>
        entry.isDirectory()
          ? Object.entries(readFiles(join(folder, entry.name), `${prefix}${entry.name}/`))
          : [[prefix + entry.name, readFileSync(join(folder, entry.name), "utf8")]],
      ),
  );
}

/**
 * Writes all of the files, or leaves the folder as it was and ends the command.
 *
 * @param {string} folder created if it does not exist
 * @param {Files} files
 * @param {string[]} [secrets] the files that only their owner may read
 */
export function scaffold(folder, files, secrets = []) {
  /** @type {(() => void)[]} */
  const undo = [];

  /** @param {string} path */
  function createFolder(path) {
    const existing = statSync(path, { throwIfNoEntry: false });
    if (existing?.isDirectory()) return;
    if (existing) throw new Error(`${path} is not a folder`);
    if (dirname(path) !== path) createFolder(dirname(path));
    mkdirSync(path);
    undo.push(() => rmdirSync(path));
  }

  try {
    if (folder === "") throw new Error("the folder name is empty");
    createFolder(resolve(folder));
    const taken = Object.keys(files).filter((name) => lstatSync(join(folder, name), { throwIfNoEntry: false }));
    const others = taken.length > 1 ? ` and ${taken.length - 1} more of the project's files` : "";
    if (taken.length > 0) throw new Error(`it already contains ${taken[0]}${others}`);

    for (const [name, contents] of Object.entries(files)) {
      const path = resolve(folder, name);
      createFolder(dirname(path));
      // "wx" fails if another process has created the file since the check above.
      const file = openSync(path, "wx", secrets.includes(name) ? 0o600 : 0o666);
      undo.push(() => unlinkSync(path));
      try {
        writeFileSync(file, contents);
      } finally {
        closeSync(file);
      }
    }
  } catch (error) {
    for (const step of undo.toReversed()) step();
    refuse(`Cannot write to "${folder}": ${whyUnwritable(error)}. Nothing was changed. Choose another folder.`);
  }
}
