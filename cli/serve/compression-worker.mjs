// A Worker for the local runtime that caches static assets, compressing each one once. See compression.mjs.
//
// It uses gzip because Miniflare converts a response to the first encoding that the browser lists, which is gzip.

const COMPRESSIBLE = /^(text\/|application\/(wasm|json|javascript))/;

/** @type {Map<string, Promise<ArrayBuffer>>} Response bodies by ETag, so the site's size bounds the cache. */
const cache = new Map();

/** @type {Map<string, Headers>} The headers of immutable files, by path. They save a call to the site. */
const immutable = new Map();

/** @type {Set<string | null>} The `Host` headers that the API has accepted. */
const trustedHosts = new Set();
const TRUSTED_HOSTS_MAX = 100;

export default {
  /**
   * @param {Request & { cf?: { clientAcceptEncoding?: string } }} request
   * @param {{ SITE: { fetch: typeof fetch } }} env
   * @param {{ waitUntil(work: Promise<unknown>): void }} context
   */
  async fetch(request, { SITE }, context) {
    const rejection = await checkHost(request, SITE);
    if (rejection) return rejection;
    const prefersGzip = /^gzip(,|$)/.test(request.cf?.clientAcceptEncoding ?? "");
    if (request.method !== "GET" || !prefersGzip) return SITE.fetch(request);

    // The site still decides every status and header, including redirects and 304s.
    const { pathname } = new URL(request.url);
    const known = !request.headers.has("if-none-match") && immutable.get(pathname);
    const head = known ? { status: 200, headers: known } : await SITE.fetch(request, { method: "HEAD" });
    if (head.status === 304) return head;
    const headers = new Headers(head.headers);
    const etag = headers.get("etag");
    const isCompressible = COMPRESSIBLE.test(headers.get("content-type") ?? "");
    const isImmutable = headers.get("cache-control")?.includes("immutable");
    if (head.status !== 200 || !etag || !(isCompressible || isImmutable)) return SITE.fetch(request);

    if (!known && isImmutable) immutable.set(pathname, new Headers(headers));
    if (!cache.has(etag)) {
      const body = SITE.fetch(request.url).then((response) => read(response, isCompressible));
      cache.set(etag, body);
      // Other requests wait for this result, so finish even if this client disconnects.
      context.waitUntil(body.catch(() => cache.delete(etag)));
    }
    if (isCompressible) {
      headers.set("content-encoding", "gzip");
      headers.append("vary", "accept-encoding");
    }
    const init = { headers, encodeBody: "manual" };
    return new Response(await cache.get(etag), init);
  },
};

/**
 * Rejects a host name that the API rejects, so that its visitor reads why instead of getting pages that cannot work.
 *
 * @param {Request} request
 * @param {{ fetch: typeof fetch }} site
 */
async function checkHost({ url, headers }, site) {
  const host = headers.get("host");
  if (trustedHosts.has(host)) return undefined;
  const health = await site.fetch(new URL("/api/health", url), { headers: { host: host ?? "" } });
  if (health.status === 403) return new Response((await health.json()).detail, { status: 403 });
  if (trustedHosts.size < TRUSTED_HOSTS_MAX) trustedHosts.add(host);
  return undefined;
}

/**
 * @param {Response} response
 * @param {boolean} compress
 */
function read({ status, body }, compress) {
  if (status !== 200 || !body) throw new Error(`Reading an asset returned HTTP ${status}`);
  return new Response(compress ? body.pipeThrough(new CompressionStream("gzip")) : body).arrayBuffer();
}
