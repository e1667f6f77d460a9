// Adds to a built page what a build cannot know: the CLI's own archive, and the site's origin.
//
// This also runs on workerd, in serve/site-worker.mjs, so it imports nothing.

// frontend/site/src/cli_download.rs writes these two elements.
const COMMAND = /(?<=<span class="cli-command">)[^<]*/g;
const NOTE = /<p id="cli-download".*?<\/p>/s;
const PREVIEW_URL = /(?<=<meta property="og:(?:image|url)" content=")(?=\/)/g;

/** @typedef {{ name: string, formerNames: string[], size: number, sha256: string, nodeRange: string }} Download */

/**
 * Points a page's commands at this site. In a browser, cli.js then puts in the origin that the visitor used.
 *
 * @param {string} html
 * @param {{ origin?: string, download?: Download }} site
 */
export function completePage(html, { origin, download }) {
  const originHtml = origin?.replace(/["&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  const page = originHtml ? html.replace(PREVIEW_URL, () => originHtml) : html;
  return download ? withDownload(page, download, originHtml) : page;
}

/**
 * @param {string} html
 * @param {Download} download
 * @param {string | undefined} originHtml
 */
function withDownload(html, { name, size, sha256, nodeRange }, originHtml) {
  // npx never reinstalls a URL, so each build needs its own. Every path in /cli serves the archive.
  // npm 12 rejects a URL without the flag.
  const command = `npx --allow-remote=all ORIGIN/cli/${name.replace(/\.tgz$/, `-${sha256.slice(0, 8)}.tgz`)}`;
  const note =
    `<p id="cli-download" class="soft" data-command="${command}">` +
    `The CLI needs Node ${nodeRange.replace(/^>=|\.0$/g, "")} or newer. ` +
    `In <a href="/docs/cli#windows">PowerShell</a>, write <code>npx.cmd</code> for <code>npx</code>. ` +
    `You can also download <a href="/${name}" download>${name}</a> (${megabytes(size)}), then ` +
    `<a href="/docs/cli#verify-the-archive">verify and run it</a>. SHA-256: <code>${sha256}</code></p>` +
    `<script type="module" src="/deployment/cli.js"></script>`;
  const page = html.replace(NOTE, note);
  return originHtml ? page.replace(COMMAND, () => command.replace("ORIGIN", () => originHtml)) : page;
}

/**
 * The `.sha256` file for each of the archive's names: its URL path, and its contents as `shasum` prints them.
 *
 * @param {Download} download
 */
export const checksumFiles = ({ sha256, name, formerNames }) =>
  new Map([name, ...formerNames].map((file) => [`/${file}.sha256`, `${sha256}  ${file}\n`]));

/** @param {number} bytes */
export const megabytes = (bytes) => `${(bytes / 1e6).toFixed(1)} MB`;
