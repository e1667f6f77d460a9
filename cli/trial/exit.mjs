// Exit codes and signals.

import { constants } from "node:os";

/** The exit codes of `trial`, `check` and `search`. */
export const EXIT = { held: 0, broke: 1, proved_nothing: 2, error: 3 };

/** @type {NodeJS.Signals[]} */
export const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", process.platform === "win32" ? "SIGBREAK" : "SIGQUIT"];

/**
 * The shell's exit code for a process that a signal terminated.
 *
 * @param {NodeJS.Signals} signal
 */
export const signalCode = (signal) => 128 + (constants.signals[signal] ?? 0);

/**
 * Describes a client's exit for the event log. `Exit` in protocol/src/trial/calls.rs reads it back.
 *
 * @param {{ code: number | null, signal: NodeJS.Signals | null }} exit both null if the trial killed the client
 * @param {boolean} hasStarted whether the process sent any request
 * @returns {{ code: number | null, text: string, outcome?: string }}
 */
export function describeExit({ code, signal }, hasStarted) {
  if (signal) return { code: signalCode(signal), text: `terminated by ${signal}`, outcome: signal };
  if (code !== null) return { code, text: `exited with code ${code}` };
  if (!hasStarted) return { code, text: "killed at the start timeout", outcome: "start_timeout" };
  return { code, text: "killed by the trial" };
}
