import { createInterface } from "node:readline/promises";

/** @param {string} question */
export async function prompt(question) {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    return (await terminal.question(question)).trim();
  } finally {
    terminal.close();
  }
}

/**
 * Asks for confirmation in an interactive terminal. Elsewhere, running the command counts as consent.
 *
 * @param {string} question
 */
export const confirm = async (question) =>
  !process.stdin.isTTY || /^y(es)?$/i.test(await prompt(`${question} (yes/no) `));
