// Runs the site's searcher in Node. It is built as a Web Worker, so this thread stands in for that scope.

import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Returns a function that takes a request, blocks until its search has ended, and returns the last message.
 *
 * @param {string} site the folder with the site's static files
 * @returns {Promise<(request: string) => string>}
 */
export async function loadSearcher(site) {
  let last = "";
  const scope = Object.assign(globalThis, {
    /** @param {string} path */
    fetch: async (path) => readFileSync(join(site, path)),
    /** @param {string} message */
    postMessage: (message) => (last = message),
    /** @param {{ data: string }} _event */
    onmessage: (_event) => {},
  });
  const script = readdirSync(site).find((name) => /^searcher-.*\.js$/.test(name));
  if (!script) throw new Error(`${site} has no searcher.`);
  await import(pathToFileURL(join(site, script)).href);
  return (request) => {
    scope.onmessage({ data: request });
    return last;
  };
}
