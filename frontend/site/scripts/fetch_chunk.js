// How a browser downloads a wasm chunk.

/**
 * A file can be missing for a moment during a rolling deploy, and the browser caches that 404 for a
 * year. So a 404 is retried past the cache.
 * @param {URL | string} url
 * @returns {Promise<Response>}
 */
export async function fetchChunk(url) {
  const response = await fetch(url);
  return response.status === 404 ? fetch(url, { cache: "reload" }) : response;
}

/**
 * Fills the HTTP cache. Errors are ignored, because the code that needs a file reports them.
 * @param {string} urls separated by spaces; the build expands a `.chunk` URL to that chunk's files
 * @returns {Promise<void>}
 */
export async function prefetch(urls) {
  const downloads = (urls.match(/\S+/g) ?? []).map(async (url) => (await fetch(url, { priority: "low" })).blob());
  await Promise.allSettled(downloads);
}
