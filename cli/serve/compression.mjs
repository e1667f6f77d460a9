// Miniflare compresses every response again, on the one thread that also runs all Durable Objects. A room that loads
// the page at once would stall the presenter's lab, so static assets go through a cache of compressed files.

import { join } from "node:path";

/**
 * Returns Miniflare's `workers` option: this Worker, and a cache in front of its assets. The API bypasses the cache.
 *
 * @template {{ name: string, compatibilityDate?: string, assets?: object }} Options
 * @param {Options} worker
 * @param {{ name: string }} [site] a Worker to put between the two
 */
export function withCompressedAssets(worker, site) {
  if (!worker.assets) return [worker];
  const cache = {
    name: `${worker.name}-compressed-assets`,
    routes: ["*/*"],
    compatibilityDate: worker.compatibilityDate,
    rootPath: import.meta.dirname,
    modulesRoot: import.meta.dirname,
    modules: [{ type: "ESModule", path: join(import.meta.dirname, "compression-worker.mjs") }],
    serviceBindings: { SITE: (site ?? worker).name },
  };
  return [{ ...worker, routes: ["*/api/*"] }, cache, ...(site ? [site] : [])];
}
