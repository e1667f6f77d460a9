// A program on trial, with all that it starts.

import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";

// Unlike Node's spawn, this can start .cmd programs such as npm on Windows.
import { spawn } from "cross-spawn";

import { releaseOnExit } from "../cleanup.mjs";

export class Program {
  #child;
  /** Kills the current process, at most once. */
  kill;
  #isKilled = false;

  /**
   * @param {string[]} command
   * @param {Record<string, string>} env
   * @param {string} output the file that gets what it prints
   */
  constructor(command, env, output) {
    Object.assign(this, { command, env, output });
    this.#start();
  }

  #start() {
    const [file, ...args] = this.command;
    // Who asks this machine itself needs no proxy, whatever the network has.
    const direct = [process.env.NO_PROXY ?? process.env.no_proxy, "127.0.0.1"].filter(Boolean).join(",");
    const output = openSync(this.output, "a");
    const child = spawn(file, args, {
      env: { ...process.env, NO_PROXY: direct, no_proxy: direct, ...this.env },
      stdio: ["ignore", output, output],
      // A group of its own, which ends as a whole.
      detached: process.platform !== "win32",
    });
    closeSync(output);
    this.#child = child;
    this.ended = new Promise((resolve) => {
      child.on("error", (error) => resolve({ error }));
      child.on("exit", (code, signal) => resolve(this.#isKilled ? { code: null, signal: null } : { code, signal }));
    });
    this.kill = releaseOnExit(() => this.#kill());
  }

  /** Ends it from outside, with its children. */
  #kill() {
    const { pid, exitCode } = this.#child;
    if (pid === undefined) return;
    if (process.platform === "win32") {
      if (exitCode === null) spawnSync("taskkill", ["/pid", String(pid), "/T", "/F"]);
      return;
    }
    try {
      process.kill(-pid, "SIGKILL");
    } catch {
      // Nobody of the group is left.
    }
  }

  async restart() {
    const { ended } = this;
    this.kill();
    await ended;
    this.#start();
  }

  /** Its exit code or signal; both are null if it was killed because `isStuck` said so. */
  async end(isStuck) {
    for (;;) {
      const { ended } = this;
      const tick = new Promise((resolve) => setTimeout(resolve, 50));
      const end = await Promise.race([ended, tick]);
      // A program that was killed to be started again has not ended.
      if (end && ended === this.ended) {
        if (end.error) throw end.error;
        this.kill();
        return end;
      }
      if (!end && isStuck()) {
        this.#isKilled = true;
        this.kill();
      }
    }
  }

  /** The last lines that it printed. */
  lastWords(n = 5) {
    return readFileSync(this.output, "utf8").trimEnd().split("\n").slice(-n).join("\n");
  }
}
