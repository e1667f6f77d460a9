// The commands `fencepost exercise` and `fencepost check`.

import { join } from "node:path";

import { launcher } from "../launcher.mjs";
import { scaffold } from "../scaffold.mjs";
import { checkRuntime } from "../serve/runtime.mjs";
import { quotePath } from "../shell.mjs";
import { ENTRY, exercises, findExercise, projectFiles } from "./exercises.mjs";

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
export function writeExercise([name, ...rest]) {
  if (name === undefined) {
    const lines = exercises.map((exercise) => `  ${exercise.name.padEnd(20)}${exercise.summary}`);
    return console.log(`Usage: fencepost exercise NAME FOLDER\n\n${lines.join("\n")}`);
  }
  const exercise = findExercise(name);
  const folder = onlyFolder(rest, "exercise NAME FOLDER");
  scaffold(folder, projectFiles(exercise));
  console.log(`${exercise.title}: ${exercise.summary}

  Read    ${join(folder, "README.md")}
  Edit    ${join(folder, ENTRY)}
  Check   ${launcher()} check ${quotePath(folder)} --watch`);
}

/**
 * @param {string[]} positionals
 * @param {import("./check.mjs").Options} options
 */
export async function checkFolder(positionals, options) {
  const folder = onlyFolder(positionals.length > 0 ? positionals : ["."], "check [FOLDER]");
  checkRuntime();
  await (await import("./check.mjs")).check(folder, options);
}
