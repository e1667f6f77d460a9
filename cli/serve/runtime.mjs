// Explains why the local Workers runtime (workerd) does not start.

import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";

import { createTemporaryFolder } from "../files.mjs";
import { refuse } from "../refuse.mjs";

const REINSTALL = "Reinstall the package without --omit=optional, or delete npm's _npx cache folder and try again.";
const PLATFORMS =
  "It needs 64-bit Linux with glibc 2.35 or newer (not Alpine), macOS 13.5 or newer, or Windows with the latest Microsoft Visual C++ Redistributable.";

const KNOWN_FAILURES = [
  {
    pattern: /ENOSPC|SQLITE_FULL|SQLITE_IOERR_SHMSIZE|No space left/,
    cause: "the disk is full",
    advice: "Free a few megabytes, then try again.",
  },
  {
    pattern: /too many open files/i,
    cause: "too many files are open",
    advice: "Raise the limit with `ulimit -n`, then try again.",
  },
];

/**
 * @param {string} cause
 * @param {string} advice
 */
const fail = (cause, advice = "") =>
  refuse(`The Workers runtime (workerd) could not start: ${cause.trim().replace(/\.$/, "")}.\n${advice}`.trimEnd());

/** @param {string} text */
const firstLine = (text) => text.trim().split("\n")[0];

/** Ends the command unless the runtime can run here. Miniflare would hang, or report a broken pipe. */
export function checkRuntime() {
  // Miniflare needs a temporary folder, and would report only an error code.
  createTemporaryFolder("probe").remove();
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
  const known = KNOWN_FAILURES.find(({ pattern }) => pattern.test(error.message));
  fail(known?.cause ?? cause, known?.advice);
}
