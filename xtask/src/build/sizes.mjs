// Prints compressed sizes as JSON: node sizes.mjs WORKER_BUILD DIST
// The server compresses static assets on the fly, although the app's wasm is compressed already. These sizes
// use gzip at its default level, as `serve` does. Node has gzip built in, so xtask needs no crate for it.
import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const [build, dist] = process.argv.slice(2);

const sum = (numbers) => numbers.reduce((total, n) => total + n, 0);

// Every module of the Worker, gzip: what goes over the wire. Cloudflare's own limit, 64 MiB as it is, is far away.
const modules = readdirSync(build).filter((name) => /\.(js|wasm)$/.test(name));
const worker = modules.map((name) => gzipSync(readFileSync(join(build, name)), { level: 9 }).length);

// What a visit to a page loads: the page, every file that it names, and the fonts of its
// styles.
function load(page) {
  const html = readFileSync(join(dist, page), "utf8");
  const named = [...html.matchAll(/<(?:link|script)\b[^>]* (?:href|src)="\/([^"]+)"/g)].map((found) => found[1]);
  // A browser asks for the icon when somebody installs the page.
  const files = named.filter((name) => !name.startsWith("icon."));
  // The first page has its styles in itself.
  const sheet = named.find((name) => name.endsWith(".css")) ?? page;
  const fonts = [...readFileSync(join(dist, sheet), "utf8").matchAll(/\/(fonts\/[^")]+\.woff2)/g)].map((found) => found[1]);
  return new Set([page, ...files, ...fonts]);
}

function servedSize(file) {
  const bytes = readFileSync(join(dist, file));
  // Fonts and PNGs are compressed already.
  return /\.(woff2|png)$/.test(file) ? bytes.length : gzipSync(bytes).length;
}

// The files that the service worker precaches. It lists a page by its URL, without `.html`.
function offlineFiles() {
  const [, entries] = /const FILES = new Map\((.*)\);/.exec(readFileSync(join(dist, "offline.js"), "utf8"));
  const paths = JSON.parse(entries).map(([url]) => (url === "/" ? "index" : url.slice(1)));
  return paths.map((path) => (existsSync(join(dist, `${path}.html`)) ? `${path}.html` : path));
}

const total = (files) => sum([...files].map(servedSize));
const lesson = load("lessons/the-paused-holder.html");
const home = load("index.html");
console.log(JSON.stringify({
  worker_gzip_bytes: sum(worker),
  first_load_gzip_bytes: total(home),
  lesson_gzip_bytes: total(lesson),
  home_and_lesson_gzip_bytes: total(home.union(lesson)),
  offline_copy_gzip_bytes: sum(offlineFiles().map(servedSize)),
  largest_file_bytes: Math.max(...readdirSync(dist, { recursive: true }).map((file) => statSync(join(dist, file)).size)),
  n_files: readdirSync(dist, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile()).length,
}));
