// Writes the site's files for an upload: the built pages, completed, and the CLI's archive.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { deletePath } from "../files.mjs";
import { listFiles, pack } from "./archive.mjs";
import { checksumFiles, completePage, megabytes } from "./page.mjs";

const PACKAGE = join(import.meta.dirname, "..");
const PAGES = join(PACKAGE, "page");

/** Cloudflare's limit for one static asset. */
const ASSET_BYTES_MAX = 25 * 2 ** 20;

/**
 * @param {string} folder replaced by the site
 * @param {{ origin?: string, assetBytesMax?: number }} options
 */
export async function prepareSite(folder, { origin, assetBytesMax = ASSET_BYTES_MAX } = {}) {
  const { bytes, ...download } = await pack(PACKAGE);
  const isOffered = download.size <= assetBytesMax;
  const site = { origin, download: isOffered ? download : undefined };

  deletePath(folder);
  // On Windows, `cpSync` would crash or copy nothing if a path is not ASCII: https://github.com/nodejs/node/issues/61878
  for (const path of listFiles(PAGES)) {
    const built = readFileSync(join(PAGES, path));
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), path.endsWith(".html") ? completePage(String(built), site) : built);
  }
  if (isOffered) {
    writeFileSync(join(folder, download.name), bytes);
    for (const [path, checksum] of checksumFiles(download)) writeFileSync(join(folder, path), checksum);
  } else {
    const [size, limit] = [download.size, assetBytesMax].map(megabytes);
    console.log(`This site will not offer the CLI as a download: its archive is ${size}, and the limit is ${limit}.`);
  }
}
