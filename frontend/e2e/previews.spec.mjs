// Link previews, as an app that unfurls a link reads them.

import assert from "node:assert/strict";
import { globSync, statSync } from "node:fs";
import { parse } from "node:path";
import { test } from "node:test";

import sharp from "sharp";

import { baseURL } from "./pages.mjs";

const pagesOf = (section, sources) =>
  globSync(sources, { cwd: `${import.meta.dirname}/../../lessons` }).map((file) => `/${section}/${parse(file).name}`);

async function previewOf(path) {
  const html = await (await fetch(baseURL + path)).text();
  const [, url] = /<meta property="og:image" content="([^"]+)"/.exec(html);
  const response = await fetch(new URL(url, baseURL));
  assert.equal(response.status, 200, `${url} is missing. Run: cargo xtask images ${parse(path).name}`);
  const image = Buffer.from(await response.arrayBuffer());
  const { format, width, height } = await sharp(image).metadata();
  assert.deepEqual([format, width, height], ["png", 1200, 630], url);
  return image.toString("base64");
}

test("each lesson and challenge has its own preview image, and other pages share one", async () => {
  const pages = [...pagesOf("lessons", "course/*"), ...pagesOf("challenges", "challenges/*.md")];
  assert.equal(new Set(await Promise.all(pages.map(previewOf))).size, pages.length);
  assert.equal(new Set(await Promise.all(["/", "/challenges", "/room", "/docs"].map(previewOf))).size, 1);
});

test("the README's animation is short and under 1.5 MB", async () => {
  const file = `${import.meta.dirname}/../../.github/demo.gif`;
  const { pages, delay } = await sharp(file).metadata();
  assert.ok(pages > 1 && delay.reduce((sum, ms) => sum + ms) < 30_000);
  assert.ok(statSync(file).size < 1_500_000);
});
