// Asks who a new deployment is for, and turns the answer into an access code and budgets.

import { randomBytes } from "node:crypto";

import { chooseBudgets } from "./budgets.mjs";
import { isInteractive, prompt } from "./prompt.mjs";

/** @typedef {import("./settings.mjs").Changes} Changes */

const QUESTION = `Who is this site for?
  1  You and the people you invite. Other visitors get simulated labs.
  2  The public as well. Visitors get live labs, within their own budget.`;

/** Hexadecimal needs no escaping in a URL or a shell. */
export const generateCode = () => randomBytes(12).toString("hex");

/**
 * Completes the settings of a first deployment. Returns undefined in a script, or if the user has decided on the code.
 *
 * @param {Changes} changes
 * @param {boolean} isDryRun
 * @returns {Promise<Changes | undefined>}
 */
export async function chooseProtection(changes, isDryRun) {
  if (!isInteractive() || changes.accessCode !== undefined) return undefined;
  // --guest-budget and --no-guest-budget answer the question.
  const isPublic = changes.guestBudget === undefined ? await askIfPublic(isDryRun) : changes.guestBudget !== null;
  return { ...changes, ...chooseBudgets(changes, isPublic), wantsNewCode: true };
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
