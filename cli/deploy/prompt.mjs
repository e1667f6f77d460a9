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
 * Asks a yes-or-no question. Call it only in an interactive terminal.
 *
 * @param {string} question
 */
export const confirm = async (question) => /^y(es)?$/i.test(await prompt(`${question} (yes/no) `));

/**
 * Ends the command unless the user agrees, at the prompt or with `--yes`.
 *
 * @param {string} question
 * @param {boolean | undefined} hasYesFlag
 * @param {string} outcome what a refusal means, such as "Nothing was deleted."
 */
export async function requireConsent(question, hasYesFlag, outcome) {
  if (hasYesFlag) return;
  if (!isInteractive()) refuse(`${outcome} There is no terminal in which to ask you. To agree, add --yes.`);
  if (!(await confirm(question))) refuse(`Canceled. ${outcome}`);
}
