import { createInterface } from "node:readline";

import { refuse } from "../refuse.mjs";

/** Whether a person is at the terminal. Some CI systems attach a pseudo-terminal, whose output ends up in a log. */
export const isInteractive = () =>
  Boolean(process.stdin.isTTY && process.stdout.isTTY) && /^(|0|false)$/.test(process.env.CI ?? "");

/**
 * Reads one line. Ctrl+C or Ctrl+D ends the command, so ask before changing anything.
 *
 * @param {string} question
 */
export async function prompt(question) {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  /** @type {string | undefined} */
  const answer = await new Promise((resolve) => {
    terminal.once("close", () => resolve(undefined)).question(question, resolve);
  });
  terminal.close();
  if (answer !== undefined) return answer.trim();
  console.log();
  refuse("Canceled. Nothing was changed.");
}

/**
 * Asks for confirmation in an interactive terminal. Elsewhere, running the command counts as consent.
 *
 * @param {string} question
 */
export const confirm = async (question) =>
  !process.stdin.isTTY || /^y(es)?$/i.test(await prompt(`${question} (yes/no) `));
