// Asks who a new deployment is for, and turns the answer into an access code and budgets.

import { randomBytes } from "node:crypto";

import { chooseBudgets } from "./budgets.mjs";
import { prompt } from "./prompt.mjs";

/** @typedef {import("./settings.mjs").Changes} Changes */

const QUESTION = `Who is this site for?
  1  You and the people you invite. Other visitors get simulated labs.
  2  The public as well. Visitors get live labs, within their own budget.`;

/**
 * Completes the settings of a first deployment. Returns undefined in a script, or if the user has decided on the code.
 *
 * @param {Changes} changes
 * @param {boolean} isDryRun
 * @returns {Promise<Changes | undefined>}
 */
export async function chooseProtection(changes, isDryRun) {
  // Some CI systems attach a pseudo-terminal. There, or with redirected output, the code would end up in a log.
  const isInteractive = process.stdin.isTTY && process.stdout.isTTY && /^(|0|false)$/.test(process.env.CI ?? "");
  if (!isInteractive || changes.accessCode !== undefined) return undefined;
  // --guest-budget and --no-guest-budget answer the question.
  const isPublic = changes.guestBudget === undefined ? await askIfPublic(isDryRun) : changes.guestBudget !== null;
  // Hexadecimal needs no escaping in a URL or a shell.
  return { ...changes, ...chooseBudgets(changes, isPublic), accessCode: randomBytes(12).toString("hex") };
}

/** @param {boolean} isDryRun */
async function askIfPublic(isDryRun) {
  if (isDryRun) {
    console.log("deploy would ask who the site is for. This dry run assumes you and the people you invite.");
    return false;
  }
  console.log(QUESTION);
  // There is no default, so an Enter that was pressed during the build does not answer.
  for (;;) {
    const answer = await prompt("Enter 1 or 2: ");
    if (answer === "1" || answer === "2") return answer === "2";
    console.log("That is not one of the choices. To cancel, press Ctrl+C.");
  }
}
