// Writes the Pagefind search index of a generated site: node search.mjs DIST

import { copyFile, mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

import { close, createIndex } from "pagefind";

/** The site has its own search dialog, searches on the main thread, and is in English only. */
const UNUSED_FILES = /-ui\.|-highlight\.|-worker\.|wasm\.unknown/;
/**
 * Controls, tables of contents, diagrams, code, and quizzes, whose wrong answers would mislead.
 * Titles are searched as metadata, so that no excerpt repeats them.
 */
const UNINDEXED = [
  "h1",
  ".button",
  ".plays",
  "nav",
  ".figure",
  "pre",
  ".code-card",
  ".asked",
  ".next-lesson",
  ".eyebrow",
];

/**
 * Pagefind returns errors instead of throwing them.
 * @template {{errors: string[]}} T
 * @param {T} response
 */
function checked(response) {
  if (response.errors.length > 0) throw new Error(response.errors.join("\n"));
  return response;
}

const [dist] = process.argv.slice(2);
const { index } = checked(await createIndex({ excludeSelectors: UNINDEXED }));
if (!index) throw new Error("Pagefind returned no index.");

const pages = (await readdir(dist, { recursive: true })).filter((path) => path.endsWith(".html"));
for (const path of pages.toSorted()) {
  const html = await readFile(join(dist, path), "utf8");
  if (!/<main [^>]*data-pagefind-body/.test(html)) continue;
  // Pagefind joins adjacent cells without even a space.
  const content = html.replace(/<\/t[dh]>/g, " · $&");
  checked(await index.addHTMLFile({ url: `/${path.replace(/\.html$/, "")}`, content }));
}

// Each glossary term and goal has its own record, which ranks above the pages that mention it.
for (const { url, title, kind, text, terms } of JSON.parse(await readFile(join(dist, "search.json"), "utf8"))) {
  const [meta, filters] = [
    { title, kind },
    { kind: [kind], term: terms },
  ];
  checked(await index.addCustomRecord({ url, content: text, language: "en", meta, filters }));
}

for (const { path, content } of checked(await index.getFiles()).files) {
  if (UNUSED_FILES.test(path)) continue;
  const file = join(dist, "pagefind", path);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, content);
}
await copyFile(new URL("../LICENSE/LICENSE", import.meta.resolve("pagefind")), join(dist, "pagefind/LICENSE.txt"));
await close();
