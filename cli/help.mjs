// Formats `--help`.

import { about } from "./about.mjs";
import { COMMANDS } from "./commands.mjs";
import { launcher } from "./launcher.mjs";

/** @param {string[][]} rows a term and its description */
function table(rows) {
  const width = Math.max(...rows.map(([term]) => term.length)) + 2;
  return rows.map(([term, text]) => `  ${term.padEnd(width)}${text}`).join("\n");
}

/** @param {string} name */
const synopsis = (name) => `${name} ${COMMANDS[name].arguments ?? ""}`.trim();

export function overview() {
  const commands = Object.entries(COMMANDS).map(([name, { summary }]) => [synopsis(name), summary]);
  return `fencepost ${about.version}: a lab for leases, fencing tokens and two-phase commit

Usage: fencepost [COMMAND] [OPTIONS]

${table(commands)}

For a command's options and an example, add --help:
  ${launcher()} serve --help

To show the version and commit, use --version.`;
}

/** @param {string} name */
export function commandHelp(name) {
  const { summary, details, options, example } = COMMANDS[name];
  const rows = Object.entries(options).flatMap(([flag, { value = "", help, canUndo }]) => [
    [`--${flag} ${value}`.trim(), help],
    ...(canUndo ? [[`--no-${flag}`, `Undo --${flag}`]] : []),
  ]);
  const sections = [
    `Usage: fencepost ${rows.length > 0 ? synopsis(name).replace(/( -- .*)?$/, " [OPTIONS]$&") : synopsis(name)}`,
    `${summary}.`,
    rows.length > 0 && `Options:\n${table(rows)}`,
    details,
    `Example:\n  ${launcher()} ${name} ${example}`,
  ];
  return sections.filter(Boolean).join("\n\n");
}
