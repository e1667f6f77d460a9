// Prints compressed sizes as JSON: node sizes.mjs WORKER_BUILD DIST
// Node has both compressors built in, so xtask needs no crate for them.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";

const [build, dist] = process.argv.slice(2);

const sum = (numbers) => numbers.reduce((total, n) => total + n, 0);
const brotli = (bytes) =>
  brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 11 } }).length;

// Every module of the Worker, gzip: what goes over the wire. Cloudflare's own limit, 64 MiB as it is, is far away.
const modules = readdirSync(build).filter((name) => /\.(js|wasm)$/.test(name));
const worker = modules.map((name) => gzipSync(readFileSync(join(build, name)), { level: 9 }).length);

// What a visit to a page loads: the page, every file that it names, and the fonts of its
// styles; of a font that is there twice, the one cut for the first page.
function load(page) {
  const html = readFileSync(join(dist, page), "utf8");
  const named = [...html.matchAll(/<(?:link|script)\b[^>]* (?:href|src)="\/([^"]+)"/g)].map((found) => found[1]);
  // A browser asks for the icon when somebody installs the page.
  const files = named.filter((name) => !name.startsWith("icon."));
  // The first page has its styles in itself.
  const sheet = named.find((name) => name.endsWith(".css")) ?? page;
  const fonts = [...readFileSync(join(dist, sheet), "utf8").matchAll(/\/(fonts\/[^")]+\.woff2)/g)].map((found) => found[1]);
  const first = fonts.filter((name) => name.includes("-first-"));
  return new Set([page, ...files, ...(first.length > 0 ? first : fonts)]);
}

function parts(files) {
  const parts = { html: 0, js: 0, css: 0, wasm: 0, json: 0, fonts: 0 };
  for (const file of files) {
    const bytes = readFileSync(join(dist, file));
    // Fonts are compressed already.
    if (file.endsWith(".woff2")) parts.fonts += bytes.length;
    else if (file.endsWith(".webmanifest")) parts.json += brotli(bytes);
    else parts[file.split(".").pop()] += brotli(bytes);
  }
  return parts;
}

const first = load("index.html");
const lesson = load("lessons/the-paused-holder.html");
const first_parts = parts(first);
console.log(JSON.stringify({
  worker_gzip_bytes: sum(worker),
  first_load_brotli_bytes: sum(Object.values(first_parts)),
  first_lesson_brotli_bytes: sum(Object.values(parts([...lesson].filter((file) => !first.has(file))))),
  parts: first_parts,
}));
