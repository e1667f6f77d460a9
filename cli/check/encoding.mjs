// Reads text as editors and shells save it. Windows PowerShell writes UTF-16, or UTF-8 with a byte-order mark.

import { readFileSync } from "node:fs";

/**
 * Without a byte-order mark, a zero byte in the first character gives UTF-16 away.
 *
 * @param {Uint8Array} bytes
 */
export function detectEncoding([first, second]) {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || first === 0) return "utf-16be";
  return "utf-8";
}

/**
 * Returns a file's text, without any byte-order mark.
 *
 * @param {string} path
 */
export function readText(path) {
  const bytes = readFileSync(path);
  return new TextDecoder(detectEncoding(bytes)).decode(bytes);
}
