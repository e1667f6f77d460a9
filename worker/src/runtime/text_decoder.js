// Replaces `TextDecoder` in wasm-bindgen's glue, which calls it for every string that leaves Rust.
//
// The runtime's decoder slows down twentyfold once a string has one character outside ASCII, as most
// batches of events do. `Buffer` decodes such a string seven times faster.
import { Buffer } from "node:buffer";

export class TextDecoder {
  /**
   * @param {Uint8Array} [bytes] a Rust string, and therefore valid UTF-8
   * @returns {string}
   */
  decode(bytes = new Uint8Array()) {
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  }
}
