// Collects a release's samples, and writes its folder.

import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import project from "../../../../package.json" with { type: "json" };

/**
 * @typedef {object} Sample
 * @property {string} title The test's title.
 * @property {string} view How to open and read it. See views.mjs.
 * @property {string} url The page to open, without its origin.
 * @property {string} [storage] The file with the Web Storage to restore first.
 * @property {string} [file] The file to import on that page.
 * @property {Record<string, any>} expected What the view must read.
 */

/** The inspector's captured requests. They are large, and are useless without their lab. */
const REQUESTS = "fencepost.requests";

/** @param {unknown} value */
const toJson = (value) => `${JSON.stringify(value, null, 2)}\n`;

/** @param {string} url */
function withoutOrigin(url) {
  const { pathname, search, hash } = new URL(url, "http://localhost");
  return pathname + search + hash;
}

export class Fixture {
  #folder = join(import.meta.dirname, "..", project.version);
  /** @type {Map<string, string | Buffer>} */
  #files = new Map();
  /** @type {Sample[]} */
  #samples = [];

  constructor() {
    assert.ok(!existsSync(this.#folder), `Release ${project.version} is already recorded. Raise the version first.`);
  }

  /** @param {Sample} sample */
  add(sample) {
    this.#samples.push({ ...sample, url: withoutOrigin(sample.url) });
  }

  /**
   * Returns the file's path in the folder.
   * @param {string} path
   * @param {string | Buffer} contents
   */
  addFile(path, contents) {
    this.#files.set(path, contents);
    return path;
  }

  /**
   * Adds the file that a click on `control` downloads.
   * @param {string} name
   * @param {import("playwright-core").Locator} control
   */
  async addDownload(name, control) {
    const [download] = await Promise.all([control.page().waitForEvent("download"), control.click()]);
    return this.addFile(`files/${name}`, readFileSync(await download.path()));
  }

  /**
   * Adds `localStorage`. With `tab`, also adds `sessionStorage`.
   * @param {string} name
   * @param {import("playwright-core").Page} page
   */
  async addStorage(name, page, { tab = false } = {}) {
    const areas = await page.evaluate(() => [localStorage, sessionStorage].map((area) => Object.entries(area)));
    /** @param {[string, string][]} entries */
    const sorted = (entries) => Object.fromEntries(entries.filter(([key]) => key !== REQUESTS).toSorted());
    const [local, session] = areas.map(sorted);
    return this.addFile(`storage/${name}.json`, toJson({ local, session: tab ? session : {} }));
  }

  write() {
    this.addFile("samples.json", toJson(this.#samples));
    for (const [name, contents] of this.#files) {
      const path = join(this.#folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, contents);
    }
  }
}
