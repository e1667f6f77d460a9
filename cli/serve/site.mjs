// Prepares the pages of a local server.

import { rmSync } from "node:fs";
import { resolve } from "node:path";

import { failWith } from "../refuse.mjs";
import { prepareSite } from "../site/prepare.mjs";

/**
 * Returns a folder that lasts until the process exits. It is inside the data folder, so the next server replaces what
 * a killed one leaves behind.
 *
 * @param {string} data the data folder, which the caller has locked
 * @param {{ origin?: string }} options
 */
export async function prepareLocalSite(data, options) {
  const folder = resolve(data, ".fencepost-site");
  // Runs before the lock is released.
  process.prependListener("exit", () => rmSync(folder, { recursive: true, force: true }));
  await prepareSite(folder, options).catch(failWith(`Cannot prepare the pages in ${folder}.`));
  return folder;
}
