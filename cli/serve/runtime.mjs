// Explains why the local Workers runtime (workerd) does not start.

import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";

import { refuse } from "../refuse.mjs";

const REINSTALL = "Reinstall the package without --omit=optional, or delete npm's _npx cache folder and try again.";
const PLATFORMS = "It needs 64-bit Linux with glibc 2.35 or newer (not Alpine), macOS 13.5 or newer, or Windows.";

/**
 * @param {string} cause
 * @param {string} advice
 */
const fail = (cause, advice) =>
  refuse(`The Workers runtime (workerd) could not start: ${cause.trim().replace(/\.$/, "")}.\n${advice}`);

/** @param {string} text */
const firstLine = (text) => text.trim().split("\n")[0];

/**
 * Ends the command unless the runtime's binary runs here. Miniflare would hang, or report a broken pipe.
 */
export function checkRuntime() {
  let binary;
  try {
    binary = process.env.MINIFLARE_WORKERD_PATH ?? createRequire(import.meta.resolve("miniflare"))("workerd").default;
  } catch (error) {
    fail(firstLine(/** @type {Error} */ (error).message), `${REINSTALL} ${PLATFORMS}`);
  }
  const { error, status, signal, stderr } = spawnSync(binary, ["--version"], { encoding: "utf8", windowsHide: true });
  if (error) fail(error.message, `${REINSTALL} ${PLATFORMS}`);
  if (status !== 0) fail(firstLine(stderr) || `it ended with ${signal ?? `code ${status}`}`, PLATFORMS);
}

/**
 * Ends the command with the cause of a failed start.
 *
 * @param {Error & { code?: string }} error Miniflare's error
 * @param {number} port
 */
export function refuseStart(error, port) {
  const otherPort = "Choose another with --port, or use --port 0 for any free port.";
  if (error.code === "ERR_ADDRESS_IN_USE") refuse(`Port ${port} is in use. ${otherPort}`);
  // The runtime's own error follows Miniflare's generic sentence.
  const cause = firstLine(error.message.split("Runtime stderr:").at(-1) ?? "");
  if (/bind\(.*Permission denied/.test(cause)) refuse(`You may not listen on port ${port}. ${otherPort}`);
  fail(cause, "Check the free memory, disk space and limit on open files, then try again.");
}
