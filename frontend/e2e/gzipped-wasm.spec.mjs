// CI builds only the release, so this tests the development build's loader on its own.

import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";

import { fetchGzippedWasm } from "../site/scripts/gzipped_wasm.js";

test("a gzipped module compiles as a stream, even above the limit on a static asset", async () => {
  const size = 2 ** 25;
  // The wasm header, then a custom section with an empty name. Its size is in LEB128.
  const header = Buffer.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 0, 0x80, 0x80, 0x80, 0x10]);
  const file = gzipSync(Buffer.concat([header, Buffer.alloc(size)]));
  const module = await WebAssembly.compileStreaming(fetchGzippedWasm(`data:;base64,${file.toString("base64")}`));
  assert.equal(WebAssembly.Module.customSections(module, "")[0].byteLength, size - 1);
});
