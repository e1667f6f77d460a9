// The package's version and the commit that it was built from.

import { existsSync, readFileSync } from "node:fs";

const packaged = new URL("package.json", import.meta.url);
// `cargo xtask remove` runs the CLI from the source tree, because it needs no build.
const manifest = existsSync(packaged) ? packaged : new URL("../package.json", import.meta.url);

/** @type {{ version: string, commit?: string | null, engines: { node: string } }} */
export const about = JSON.parse(readFileSync(manifest, "utf8"));

/** For example, `0.3.0 (1a2b3c4)`. */
export const release = about.commit ? `${about.version} (${about.commit})` : about.version;

/** @param {string} text a version, which may be followed by a commit as in `release` */
export const versionIn = (text) => text.split(/[ -]/)[0];

/**
 * @param {string} version
 * @param {string} other
 */
export const isNewer = (version, other) =>
  versionIn(version).localeCompare(versionIn(other), "en", { numeric: true }) > 0;
