// Stops the runtime when this process ends, even by SIGKILL, which no exit handler can catch.

import { spawn } from "node:child_process";

import { releaseOnExit } from "../cleanup.mjs";
import { onRuntimeSpawn } from "./runtime-process.mjs";

/** The operating system closes the watchdog's standard input when this process exits, for any reason. */
const WATCHDOG = 'process.stdin.resume().on("close", () => process.kill(Number(process.argv[1]), "SIGKILL"))';

/** Starts a watchdog for each runtime that Miniflare spawns from now on. */
export function watchRuntimes() {
  onRuntimeSpawn((child) => {
    // Miniflare's own exit handler runs too late: the runtime must close its files before they are deleted.
    const kill = releaseOnExit(() => child.kill("SIGKILL"));
    child.once("exit", kill);
    const watchdog = spawn(process.execPath, ["--eval", WATCHDOG, String(child.pid)], {
      stdio: ["pipe", "ignore", "ignore"],
      windowsHide: true,
    });
    // After the runtime exits, another process may get its ID.
    child.once("exit", () => watchdog.kill());
  });
}
