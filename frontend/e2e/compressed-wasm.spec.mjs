// The loader on its own. CI builds only the release, so no other test runs its development branch.

import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";

import { xz } from "@napi-rs/lzma";
import { build } from "esbuild";

/** `fetchChunk`, as a build bundles it. */
async function loader({ isDev }) {
  const entryPoints = [`${import.meta.dirname}/../site/scripts/fetch_chunk.js`];
  const define = { IS_DEV: `${isDev}` };
  const { outputFiles } = await build({ entryPoints, define, bundle: true, format: "esm", write: false });
  return (await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`)).fetchChunk;
}

const urlOf = (file) => `data:;base64,${file.toString("base64")}`;
const SIZE = 2 ** 25;
// The wasm header, then a custom section with an empty name. Its size is in LEB128.
const HEADER = Buffer.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 0, 0x80, 0x80, 0x80, 0x10]);
const MODULE = Buffer.concat([HEADER, Buffer.alloc(SIZE)]);
const XZ = xz.compressSync(MODULE);

async function assertCompiles(response) {
  const module = await WebAssembly.compileStreaming(response);
  assert.equal(WebAssembly.Module.customSections(module, "")[0].byteLength, SIZE - 1);
}

test("a development build's module compiles as a stream, even above the limit on a static asset", async () => {
  const fetchChunk = await loader({ isDev: true });
  await assertCompiles(fetchChunk(urlOf(gzipSync(MODULE))));
});

test("a chunk that is not read yet does not block the chunks that it needs", async () => {
  const fetchChunk = await loader({ isDev: false });
  const unread = await fetchChunk(urlOf(XZ));
  await assertCompiles(fetchChunk(urlOf(XZ)));
  await assertCompiles(unread);
});

test("a file that is cut off or empty fails, and does not block the retry", async () => {
  const fetchChunk = await loader({ isDev: false });
  for (const length of [XZ.length >> 1, 0]) {
    await assert.rejects(assertCompiles(fetchChunk(urlOf(XZ.subarray(0, length)))));
  }
  await assertCompiles(fetchChunk(urlOf(XZ)));
});
