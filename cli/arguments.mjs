// Parses the command line.

import { parseArgs } from "node:util";

import { COMMANDS } from "./commands.mjs";
import { overview } from "./help.mjs";
import { launcher } from "./launcher.mjs";
import { refuse } from "./refuse.mjs";

/**
 * Splits off the command's name. Without one, the options are those of `serve`.
 *
 * @param {string[]} words
 */
export function findCommand([first, ...rest]) {
  if (first === undefined) return { name: "serve", args: [] };
  if (first.startsWith("-")) return { name: "serve", args: [first, ...rest] };
  if (!Object.hasOwn(COMMANDS, first)) refuse(`Unknown command "${first}".\n\n${overview()}`);
  return { name: first, args: rest };
}

/**
 * @param {string} name
 * @param {string[]} args
 * @returns {{ values: Record<string, any>, positionals: string[], client: string[] }} `client` is a trial's command
 */
export function parseArguments(name, args) {
  const command = COMMANDS[name];
  /** @type {import("node:util").ParseArgsOptionsConfig} */
  const options = { help: { type: "boolean", short: "h" }, version: { type: "boolean" } };
  for (const [flag, option] of Object.entries(command.options)) {
    options[flag] = { type: option.value ? "string" : "boolean", ...(option.default && { default: option.default }) };
    if (option.canUndo) options[`no-${flag}`] = { type: "boolean" };
  }
  const cut = name === "trial" && args.includes("--") ? args.indexOf("--") : args.length;
  try {
    const parsed = parseArgs({ options, args: args.slice(0, cut), allowPositionals: Boolean(command.arguments) });
    return { ...parsed, client: args.slice(cut + 1) };
  } catch (error) {
    // Node's advice about positional arguments would mislead after a misspelled option.
    const cause = /** @type {Error} */ (error).message.replace(/\. To specify a positional argument.*/s, "");
    refuse(`${cause}\nFor the options, run: ${launcher()} ${name} --help`);
  }
}
