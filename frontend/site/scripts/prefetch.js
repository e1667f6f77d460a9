/**
 * Fills the HTTP cache. Errors are ignored, because the code that needs a file reports them.
 * @param {string} urls separated by spaces; the build expands a `.chunk` URL to that chunk's files
 * @returns {Promise<void>}
 */
export async function prefetch(urls) {
  const downloads = (urls.match(/\S+/g) ?? []).map(async (url) => (await fetch(url, { priority: "low" })).blob());
  await Promise.allSettled(downloads);
}
