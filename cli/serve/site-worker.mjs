// A Worker for the local runtime that serves what site/prepare.mjs writes for a deployment.

import { checksumFiles, completePage } from "../site/page.mjs";

/** @typedef {{ origin?: string, download: import("../site/page.mjs").Download }} Site */

export default {
  /**
   * @param {Request} request
   * @param {{ SITE: Site, ARCHIVE: ArrayBuffer, BUILT: { fetch: typeof fetch } }} env
   */
  async fetch(request, { SITE, ARCHIVE, BUILT }) {
    if (request.method !== "GET" && request.method !== "HEAD") return BUILT.fetch(request);
    const { pathname } = new URL(request.url);
    const { download, origin = "" } = SITE;
    const isArchive = [download.name, ...download.formerNames].includes(pathname.slice(1));
    const checksum = checksumFiles(download).get(pathname);

    /** @type {Response} */
    let response;
    if (isArchive || pathname.startsWith("/cli/")) response = file(ARCHIVE, "application/gzip");
    else if (checksum) response = file(checksum, "text/plain; charset=utf-8");
    else response = await asset(await BUILT.fetch(request), SITE);

    const { headers, status } = response;
    if (status !== 200) return response;
    // The runtime derives an ETag from a file's path and time, which another build or origin may not change.
    const parts = [headers.get("etag")?.replaceAll('"', "") ?? pathname, download.sha256.slice(0, 16), origin];
    const etag = `"${encodeURIComponent(parts.join("-"))}"`;
    headers.set("etag", etag);
    return request.headers.get("if-none-match")?.includes(etag)
      ? new Response(null, { status: 304, headers })
      : response;
  },
};

/**
 * @param {ArrayBuffer | string} body
 * @param {string} type
 */
const file = (body, type) =>
  new Response(body, {
    headers: {
      "content-type": type,
      "cache-control": "public, max-age=0, must-revalidate",
      "x-content-type-options": "nosniff",
    },
  });

/**
 * @param {Response} built
 * @param {Site} site
 */
async function asset(built, site) {
  const isPage = built.headers.get("content-type")?.startsWith("text/html");
  return new Response(isPage ? completePage(await built.text(), site) : built.body, built);
}
