// Serves the build that is being recorded.

import { start } from "../../../../worker/server.mjs";

/** @param {Record<string, string>} [vars] The Worker's settings. */
export function startServer(vars) {
  return start({ build: process.env.FENCEPOST_BUILD, dist: process.env.FENCEPOST_DIST, vars });
}
