// Opens the browser storage, shared links and exported files that each release left in `stored/VERSION`.
//
// Never edit a fixture. After a redesign, change how `stored/views.mjs` reads the page.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";

import { until } from "../../worker/tests/support.mjs";
import { GONE } from "./errors.mjs";
import { browserForTests } from "./pages.mjs";
import { VIEWS } from "./stored/views.mjs";

const browser = browserForTests();
const STORED = join(import.meta.dirname, "stored");
const releases = readdirSync(STORED).filter((name) => /^\d/.test(name));
assert.notDeepEqual(releases, [], `${STORED} has no release folder`);

async function restoreStorage(page, storage) {
  // An image has the site's origin, and runs no script that could change the storage.
  await page.goto("/icon.svg");
  await page.evaluate(({ local, session }) => {
    Object.assign(localStorage, local);
    Object.assign(sessionStorage, session);
  }, storage);
}

/** Waits until `read` returns `expected`. A timeout fails with the difference. */
async function assertShows(read, expected) {
  let shown;
  await until(async () => isDeepStrictEqual((shown = await read()), expected)).catch((error) => {
    if (error instanceof assert.AssertionError && shown) assert.deepEqual(shown, expected);
    throw error;
  });
}

for (const release of releases) {
  const folder = join(STORED, release);
  const readJson = (path) => JSON.parse(readFileSync(join(folder, path), "utf8"));
  for (const { title, view, storage, url, file, expected } of readJson("samples.json")) {
    // The labs and rooms that a sample names were on the recorder's server.
    test(`${release}: ${title}`, () =>
      browser.visit({ networkErrors: GONE }, async (page) => {
        if (storage) await restoreStorage(page, readJson(storage));
        const read = await VIEWS[view](page, { url, file: file && join(folder, file), expected });
        await assertShows(read, expected);
      }));
  }
}
