// Checks a `_redirects` file with Cloudflare's own parser.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { ASSETS_PLUGIN } from "miniflare";

/**
 * Returns the parser's warnings about the rules that it skips.
 *
 * Miniflare does not export the parser, but its assets plugin runs it on a folder and logs the result.
 */
export async function redirectProblems({ _redirects: rules = "", html_handling: htmlHandling }) {
  const directory = mkdtempSync(join(tmpdir(), "fencepost-redirects-"));
  const problems = [];
  const record = (message) => problems.push(String(message));
  const log = { debug() {}, info() {}, warn: record, error: record };
  try {
    writeFileSync(join(directory, "_redirects"), rules);
    await ASSETS_PLUGIN.getServices({
      options: { config: { name: "mock", assets: { directory, htmlHandling } } },
      log,
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
  return problems;
}
