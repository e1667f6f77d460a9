// Finishes a first deploy that was interrupted. Wrangler creates the database, uploads the Worker, and enables
// workers.dev in separate requests.
//
// An owner can create either partial state on purpose, so only their answer in a terminal resumes it.

import { leftoverDatabaseAdvice } from "./account.mjs";
import { confirm, isInteractive } from "./prompt.mjs";

/**
 * Returns the database that has the deployment's name but is not bound to it, if any. Throws unless it may be used.
 *
 * @param {string} name
 * @param {import("./account.mjs").Database[]} databases
 * @param {boolean} hasWorker
 * @param {boolean} isDryRun
 */
export async function adoptDatabase(name, databases, hasWorker, isDryRun) {
  const found = databases.find((database) => database.name === name);
  if (!found) return undefined;
  const problem = `Your account has a database "${name}" but ${hasWorker ? "this deployment does not use it" : "no such deployment"}.`;
  if (!hasWorker && isInteractive()) {
    console.log(`${problem} An interrupted deploy can leave one behind.`);
    console.log("If it has your own data, answer no, because removing a deployment deletes its database.");
    if (await ask("Use this database?", isDryRun)) return found;
  }
  throw new Error(`${problem} Choose another name with --name.\n${leftoverDatabaseAdvice(name)}`);
}

/**
 * Offers workers.dev to a deployment that would otherwise have no URL.
 *
 * @param {import("./settings.mjs").Settings} settings
 * @param {boolean} isDryRun
 */
export async function withUrl(settings, isDryRun) {
  if (settings.hasWorkersDev || settings.domains.length > 0 || !isInteractive()) return settings;
  console.log(
    "This deployment has no custom domain, and workers.dev is off. An interrupted deploy can leave it that way.",
  );
  return { ...settings, hasWorkersDev: await ask("Turn on workers.dev?", isDryRun) };
}

/**
 * @param {string} question
 * @param {boolean} isDryRun
 */
async function ask(question, isDryRun) {
  if (!isDryRun) return confirm(question);
  console.log(`deploy would ask "${question}" This dry run assumes yes.`);
  return true;
}
