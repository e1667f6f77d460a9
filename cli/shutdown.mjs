// Ends the process by letting its event loop drain.
//
// On Windows, process.exit() shortly after a fetch can abort Node and lose the exit code:
// https://github.com/nodejs/node/issues/58091

import { Refusal } from "./refuse.mjs";

const DRAIN_MS = 1000;

/**
 * Sets the exit code. If a server or child process keeps the event loop alive, the exit handlers then stop it.
 *
 * @param {number} code
 */
export function shutDown(code) {
  process.exitCode = code;
  setTimeout(() => process.exit(code), DRAIN_MS).unref();
}

/**
 * Prints the first uncaught error without a stack trace, and shuts down.
 *
 * @param {string} command
 * @param {number} code the exit code
 */
export function reportErrors(command, code) {
  let hasFailed = false;
  process.on("uncaughtException", (error) => {
    if (hasFailed) return;
    hasFailed = true;
    // `exercise` and `check` throw plain errors that are ready to print.
    const isPlain = error instanceof Refusal || command === "exercise" || command === "check";
    console.error(isPlain ? error.message : `The ${command} command could not continue. ${error.message}`);
    shutDown(code);
  });
}
