// Replaces fetch_chunk.js in Node, whose `fetch` cannot read files.

import { readFile } from "node:fs/promises";

/**
 * @param {URL} url
 * @returns {Promise<Response>}
 */
export async function fetchChunk(url) {
  return new Response(await readFile(url), { headers: { "content-type": "application/wasm" } });
}
