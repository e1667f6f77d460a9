// A Worker for the local runtime that compresses each static asset once. See compression.mjs.
//
// It uses gzip because Miniflare converts a response to the first encoding that the browser lists, which is gzip.

const COMPRESSIBLE = /^(text\/|application\/(wasm|json|javascript))/;

/** @type {Map<string, Promise<ArrayBuffer>>} Compressed files by ETag, so the site's size bounds the cache. */
const cache = new Map();

/** @type {Map<string, Headers>} The headers of immutable files, by path. They save a call to the site. */
const immutable = new Map();

export default {
  /**
   * @param {Request & { cf?: { clientAcceptEncoding?: string } }} request
   * @param {{ SITE: { fetch: typeof fetch } }} env
   * @param {{ waitUntil(work: Promise<unknown>): void }} context
   */
  async fetch(request, { SITE }, context) {
    const prefersGzip = /^gzip(,|$)/.test(request.cf?.clientAcceptEncoding ?? "");
    if (request.method !== "GET" || !prefersGzip) return SITE.fetch(request);

    // The site still decides every status and header, including redirects and 304s.
    const { pathname } = new URL(request.url);
    const known = !request.headers.has("if-none-match") && immutable.get(pathname);
    const head = known ? { status: 200, headers: known } : await SITE.fetch(request, { method: "HEAD" });
    if (head.status === 304) return head;
    const headers = new Headers(head.headers);
    const etag = headers.get("etag");
    if (head.status !== 200 || !etag || !COMPRESSIBLE.test(headers.get("content-type") ?? ""))
      return SITE.fetch(request);

    if (!known && headers.get("cache-control")?.includes("immutable")) immutable.set(pathname, new Headers(headers));
    if (!cache.has(etag)) {
      const compressed = SITE.fetch(request.url).then(compress);
      cache.set(etag, compressed);
      // Other requests wait for this result, so finish even if this client disconnects.
      context.waitUntil(compressed.catch(() => cache.delete(etag)));
    }
    headers.set("content-encoding", "gzip");
    headers.append("vary", "accept-encoding");
    const init = { headers, encodeBody: "manual" };
    return new Response(await cache.get(etag), init);
  },
};

/** @param {Response} response */
function compress({ status, body }) {
  if (status !== 200 || !body) throw new Error(`Reading an asset returned HTTP ${status}`);
  return new Response(body.pipeThrough(new CompressionStream("gzip"))).arrayBuffer();
}
