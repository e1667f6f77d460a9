// Opens the folder in which a local server stores its labs.

import { accessSync, constants, existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { cleanUp } from "../cleanup.mjs";
import { deletePath, whyUnwritable } from "../files.mjs";
import { refuse } from "../refuse.mjs";
import { FolderInUse, lockFolder } from "./lock.mjs";

/** What a server writes. The folder may have other files, which don't matter. */
const ENTRIES = ["lock", "in-use", "do", "d1", "r2"];
/** A killed server of version 0.2.0 can leave a copy of the pages here. */
const LEGACY_SITE = ".fencepost-site";
const READ_WRITE = constants.R_OK | constants.W_OK;

/**
 * Creates and locks the folder, or ends the command.
 *
 * @param {string} folder
 */
export function openDataFolder(folder) {
  try {
    // One run with sudo leaves files that belong to root, which SQLite would report as a disk error.
    if (existsSync(folder)) accessSync(folder, READ_WRITE);
    for (const name of ENTRIES) checkAccess(join(folder, name));
    lockFolder(folder);
  } catch (error) {
    if (error instanceof FolderInUse) refuse(`${error.message} Stop it, or choose another folder with --data.`);
    refuse(`Cannot store labs in ${folder}: ${whyUnwritable(error)}. Fix that, or choose another folder with --data.`);
  }
  cleanUp(() => deletePath(join(folder, LEGACY_SITE)));
}

/** @param {string} path checked with all that it contains, if it exists */
function checkAccess(path) {
  try {
    accessSync(path, READ_WRITE);
    if (statSync(path).isDirectory()) for (const name of readdirSync(path)) checkAccess(join(path, name));
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== "ENOENT") throw error;
  }
}
