// Reads a user's text files.

import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";

export class EncodingError extends Error {}

/**
 * Returns the text of a UTF-8 file, without any byte-order mark. Like Wrangler, it reads no other encoding.
 *
 * @param {string} path
 */
export function readText(path) {
  const bytes = readFileSync(path);
  // UTF-16 without a byte-order mark can be valid UTF-8, but it has zero bytes.
  if (!isUtf8(bytes) || bytes.includes(0)) throw new EncodingError(`${path} is not UTF-8 text. Save it as UTF-8.`);
  return new TextDecoder().decode(bytes);
}
