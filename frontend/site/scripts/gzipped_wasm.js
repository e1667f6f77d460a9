// A development build stores its wasm gzipped, because the runtime rejects a static asset above 25 MiB.

/**
 * @param {string} url
 * @returns {Promise<Response>} the decompressed module, which can compile while it streams
 */
export async function fetchGzippedWasm(url) {
  const response = await fetch(url);
  if (!response.ok) return response;
  const body = response.body?.pipeThrough(new DecompressionStream("gzip"));
  return new Response(body, { headers: { "Content-Type": "application/wasm" } });
}
