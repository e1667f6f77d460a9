// Completes a local server's pages in memory, so that starting it needs almost no disk space.

import { join } from "node:path";

import { pack } from "../site/archive.mjs";

const PACKAGE = join(import.meta.dirname, "..");

/**
 * Returns Miniflare's options for site-worker.mjs.
 *
 * @param {{ name: string, compatibilityDate: string }} worker the Worker that has the built pages
 * @param {{ origin?: string }} options
 */
export async function siteWorker({ name, compatibilityDate }, { origin }) {
  const { bytes, ...download } = await pack(PACKAGE);
  return {
    name: `${name}-site`,
    compatibilityDate,
    rootPath: PACKAGE,
    modulesRoot: PACKAGE,
    modules: ["serve/site-worker.mjs", "site/page.mjs"].map((path) => ({
      type: "ESModule",
      path: join(PACKAGE, path),
    })),
    bindings: { SITE: { download, ...(origin && { origin }) } },
    dataBlobBindings: { ARCHIVE: bytes },
    serviceBindings: { BUILT: name },
  };
}
