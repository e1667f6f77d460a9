// Parses the arguments of `fencepost exercise` and `fencepost check`.

import { join } from "node:path";
import { parseArgs } from "node:util";

import { release } from "../about.mjs";
import { refuse } from "../refuse.mjs";
import { scaffold } from "../scaffold.mjs";
import { EXIT } from "../trial/exit.mjs";
import { launcher, quote } from "../trial/replay.mjs";
import { ENTRY, exercises, findExercise, projectFiles } from "./exercises.mjs";

const SWITCH = /** @type {const} */ ({ type: "boolean" });
const HELP = { help: SWITCH, version: SWITCH };
const CHECK = /** @type {const} */ ({ ...HELP, watch: SWITCH, "no-open": SWITCH, junit: { type: "string" } });

/**
 * @param {string[]} args
 * @param {string} usage
 */
function onlyFolder([folder, extra], usage) {
  if (!folder) throw new Error(`Missing the folder. Usage: fencepost ${usage}`);
  if (extra !== undefined) throw new Error(`Unexpected argument "${extra}". Usage: fencepost ${usage}`);
  return folder;
}

/** @param {string[]} positionals */
function writeExercise([name, ...rest]) {
  if (name === undefined) {
    const lines = exercises.map((exercise) => `  ${exercise.name.padEnd(20)}${exercise.summary}`);
    return console.log(`Usage: fencepost exercise NAME FOLDER\n\n${lines.join("\n")}`);
  }
  const exercise = findExercise(name);
  const folder = onlyFolder(rest, "exercise NAME FOLDER");
  scaffold(folder, projectFiles(exercise), EXIT.error);
  console.log(`${exercise.title}: ${exercise.summary}

  Read    ${join(folder, "README.md")}
  Edit    ${join(folder, ENTRY)}
  Check   ${launcher()} check ${quote(folder)} --watch`);
}

/**
 * @param {"exercise" | "check"} command
 * @param {string[]} args
 * @param {string} usage
 */
export async function main(command, args, usage) {
  // Node's default exit code for an uncaught error is 1, which would mean that the class failed.
  process.on("uncaughtException", (error) => refuse(error.message, EXIT.error));
  const options = /** @type {typeof CHECK} */ (command === "check" ? CHECK : HELP);
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  if (values.help) return console.log(usage);
  if (values.version) return console.log(`fencepost ${release}`);
  if (command === "exercise") return writeExercise(positionals);
  const folder = onlyFolder(positionals, "check FOLDER [--watch]");
  await (await import("./check.mjs")).check(folder, values);
}
