// `fencepost check FOLDER`: compiles the learner's class, searches for a violation, and shows it.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { cleanUp } from "../cleanup.mjs";
import { deletePath, whyUnwritable } from "../files.mjs";
import { launcher } from "../launcher.mjs";
import { quotePath } from "../shell.mjs";
import { EXIT, signalCode, STOP_SIGNALS } from "../trial/exit.mjs";
import { bundle } from "./bundle.mjs";
import { ENTRY, exerciseIn } from "./exercises.mjs";
import { Reporter, showStatus } from "./reporter.mjs";
import { startViewer } from "./viewer.mjs";
import { watch } from "../watch.mjs";
import { search } from "./workerd.mjs";

/** @typedef {{ watch?: boolean, thorough?: boolean, "no-open"?: boolean, junit?: string }} Options */

class Check {
  /** @type {number | undefined} undefined while a search is running */
  exitCode;
  /** @type {Awaited<ReturnType<typeof startViewer>> | undefined} */
  viewer;

  /**
   * @param {string} folder
   * @param {Options} options
   */
  constructor(folder, options) {
    this.folder = folder;
    this.options = options;
    this.exercise = exerciseIn(folder);
    this.scheduleFile = join(folder, ".fencepost/schedule.json");
  }

  /** @param {AbortSignal} [signal] */
  async run(signal) {
    this.exitCode = undefined;
    try {
      this.exitCode = await this.#judge(signal);
    } catch (error) {
      showStatus();
      if (signal?.aborted) return console.log("A file changed. Starting again.\n");
      console.error(/** @type {Error} */ (error).message);
      this.exitCode = EXIT.error;
    }
  }

  /** @param {AbortSignal} [signal] */
  async #judge(signal) {
    const { name, title, class: className } = this.exercise;
    const entry = join(this.folder, ENTRY);
    const reporter = new Reporter();
    cleanUp(() => deletePath(this.scheduleFile));
    const program = await bundle(entry, className);
    console.log(`Checking ${entry} (${title})`);
    const verdict = await search(program, (update) => reporter.update(update), {
      signal,
      isThorough: this.options.thorough,
    });
    const outcome = reporter.finish(verdict);
    if (verdict.type === "failed") await this.#show({ schedule: 1, exercise: name, title, ...verdict.failure });
    if (verdict.type === "survived") this.viewer?.show(null);
    const replay = `${launcher()} check ${quotePath(this.folder)}${this.options.thorough ? " --thorough" : ""}`;
    if (this.options.junit) reporter.writeJunit(this.options.junit, name, replay);
    return EXIT[outcome];
  }

  /** @param {object} schedule */
  async #show(schedule) {
    try {
      mkdirSync(dirname(this.scheduleFile), { recursive: true });
      writeFileSync(this.scheduleFile, JSON.stringify(schedule));
      console.log(`  Schedule   ${this.scheduleFile} (open it at /schedule on any Fencepost server)`);
    } catch (error) {
      // A read-only folder does not change the verdict.
      console.error(`Cannot save the schedule: ${whyUnwritable(error)}.`);
    }
    const opensBrowser = process.stdout.isTTY && !process.env.CI && !this.options["no-open"];
    if (!opensBrowser && !this.options.watch) return;
    this.viewer ??= await startViewer();
    this.viewer.show(schedule);
    console.log(`  Timeline   ${this.viewer.url}`);
    if (opensBrowser) this.viewer.open();
  }
}

/**
 * @param {string} folder
 * @param {Options} options
 */
export async function check(folder, options) {
  const command = new Check(folder, options);
  for (const signal of STOP_SIGNALS) {
    // Exit handlers kill the runtime and remove its storage.
    process.on(signal, () => {
      showStatus();
      if (command.exitCode === undefined) console.error("The check was interrupted, so there is no verdict.");
      process.exit(command.exitCode ?? signalCode(signal));
    });
  }
  if (options.watch) {
    const sources = dirname(join(folder, ENTRY));
    return watch(sources, async (signal) => {
      await command.run(signal);
      if (!signal.aborted) console.log(`\nWatching ${sources} for changes. Press Ctrl+C to stop.\n`);
    });
  }
  await command.run();
  process.exitCode = command.exitCode;
  if (command.viewer) console.log("\nThe viewer is still running. Press Ctrl+C to stop.");
}
