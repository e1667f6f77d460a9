// Copies the built pages and adds what a build cannot know: the CLI's own archive, and the site's origin.

import { cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { about } from "../about.mjs";
import { pack } from "./archive.mjs";

const PACKAGE = join(import.meta.dirname, "..");

/** Cloudflare's limit for one static asset. The local runtime has it too. */
const ASSET_BYTES_MAX = 25 * 2 ** 20;

// frontend/site/src/cli_download.rs writes these two elements.
const COMMAND = /(?<=<span class="cli-command">)[^<]*/g;
const NOTE = /<p id="cli-download".*?<\/p>/s;
const PREVIEW_URL = /(?<=<meta property="og:(?:image|url)" content=")(?=\/)/g;

/** @typedef {import("./archive.mjs").Archive} Archive */

/**
 * @param {string} folder replaced by the site
 * @param {{ origin?: string, assetBytesMax?: number }} options
 */
export async function prepareSite(folder, { origin, assetBytesMax = ASSET_BYTES_MAX } = {}) {
  const [archive] = await Promise.all([pack(PACKAGE), copyPages(folder)]);
  const isOffered = archive.bytes.length <= assetBytesMax;
  if (isOffered) {
    writeFileSync(join(folder, archive.name), archive.bytes);
    writeFileSync(join(folder, `${archive.name}.sha256`), `${archive.sha256}  ${archive.name}\n`);
  } else {
    const [size, limit] = [archive.bytes.length, assetBytesMax].map(megabytes);
    console.log(`This site will not offer the CLI as a download: its archive is ${size}, and the limit is ${limit}.`);
  }
  const originHtml = origin?.replace(/["&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    if (!path.endsWith(".html")) continue;
    let html = readFileSync(join(folder, path), "utf8");
    if (originHtml) html = html.replace(PREVIEW_URL, () => originHtml);
    if (isOffered) html = withDownload(html, archive, originHtml);
    writeFileSync(join(folder, path), html);
  }
}

/** @param {string} folder */
async function copyPages(folder) {
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(PACKAGE, "page"), folder, { recursive: true });
}

/**
 * Points a page's commands at this site. In a browser, cli.js then puts in the origin that the visitor used.
 *
 * @param {string} html
 * @param {Archive} archive
 * @param {string | undefined} originHtml
 */
function withDownload(html, { name, bytes, sha256 }, originHtml) {
  // npx never reinstalls a URL, so each build needs its own. `_redirects` serves the archive for any path in /cli.
  // npm 12 rejects a URL without the flag.
  const command = `npx --allow-remote=all ORIGIN/cli/${name.replace(/\.tgz$/, `-${sha256.slice(0, 8)}.tgz`)}`;
  const note =
    `<p id="cli-download" class="soft" data-command="${command}">` +
    `The CLI needs Node ${about.engines.node.replace(/^>=|\.0$/g, "")} or newer. ` +
    `You can also download <a href="/${name}" download>${name}</a> (${megabytes(bytes.length)}) and ` +
    `<a href="/docs/cli#verify-the-archive">verify it</a>. SHA-256: <code>${sha256}</code></p>` +
    `<script type="module" src="/deployment/cli.js"></script>`;
  const page = html.replace(NOTE, note);
  return originHtml ? page.replace(COMMAND, () => command.replace("ORIGIN", () => originHtml)) : page;
}

/** @param {number} bytes */
const megabytes = (bytes) => `${(bytes / 1e6).toFixed(1)} MB`;
