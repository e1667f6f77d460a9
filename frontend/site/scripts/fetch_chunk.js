// How a browser downloads one of the app's wasm files.
//
// The files are stored compressed, and the page decompresses them. A release uses xz, which is a quarter
// smaller than what a server compresses on the fly. A development build is too large for a static
// asset unless it is compressed, and uses gzip, which is faster.

import { XzReadableStream } from "xz-decompress";

/**
 * @param {ReadableStream<Uint8Array<ArrayBuffer>>} body
 * @returns {ReadableStream<Uint8Array>}
 */
function decompress(body) {
  if (IS_DEV) return body.pipeThrough(new DecompressionStream("gzip"));
  // The decoder works on one file at a time, and a chunk is read only after the chunks that it needs.
  // Without this unbounded buffer, an unread chunk would block them.
  return new XzReadableStream(body).pipeThrough(new TransformStream({}, {}, { highWaterMark: Infinity }));
}

/**
 * A file can be missing for a moment during a rolling deploy, and the browser caches that 404 for a
 * year. So a 404 is retried past the cache.
 * @param {URL | string} url
 * @returns {Promise<Response>} the module, which can compile while it streams, or the failed response
 */
export async function fetchChunk(url) {
  const first = await fetch(url);
  const response = first.status === 404 ? await fetch(url, { cache: "reload" }) : first;
  if (!response.ok || !response.body) return response;
  return new Response(decompress(response.body), { headers: { "Content-Type": "application/wasm" } });
}
