// Finishes or removes a first deploy that was interrupted. Wrangler creates the database, uploads the Worker, and
// enables workers.dev in separate requests.
//
// An owner can create each partial state on purpose, so only their answer in a terminal changes it.

import { NPX } from "../shell.mjs";
import { leftoverDatabaseAdvice } from "./account.mjs";
import { confirm, isInteractive } from "./prompt.mjs";

/**
 * Says that a Worker without a version may be unrelated. Throws if there is no terminal in which to ask about it.
 *
 * @param {string} name
 */
export function explainEmptyWorker(name) {
  const problem =
    `Your account has a Worker "${name}" with no version. ` +
    "An interrupted deploy can leave one behind, but it may belong to another project.";
  if (isInteractive()) return console.log(problem);
  throw new Error(
    `${problem}\nTo be asked about it, run this command in a terminal. ` +
      `Or delete it yourself: ${NPX} wrangler delete --name ${name}`,
  );
}

/**
 * Throws unless a Worker without a version may be replaced.
 *
 * @param {string} name
 * @param {boolean} isDryRun
 */
export async function confirmReplacement(name, isDryRun) {
  explainEmptyWorker(name);
  if (await ask("Delete this Worker, and deploy in its place?", isDryRun)) return;
  throw new Error(`The Worker "${name}" is kept. Choose another name with --name.`);
}

/**
 * Deletes a Worker that the owner agreed to delete because it has no version. Throws if it has one by now.
 *
 * @param {Pick<import("./account.mjs").Account, "worker" | "deleteWorker">} account
 * @param {string} name
 */
export async function deleteEmptyWorker(account, name) {
  const worker = await account.worker(name);
  if (!worker) return;
  if (!worker.isEmpty)
    throw new Error(`The Worker "${name}" now has a version, so it is kept. Run this command again.`);
  await account.deleteWorker(name);
}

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
 * Asks whether to delete the database that has an empty Worker's name.
 *
 * @param {string} name
 * @param {boolean} isDryRun
 */
export function confirmDatabaseDeletion(name, isDryRun) {
  console.log(
    `Your account also has a database "${name}" that no deployment uses. If that has your own data, answer no.`,
  );
  return ask("Delete the database too?", isDryRun, "remove");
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
async function ask(question, isDryRun, command = "deploy") {
  if (!isDryRun) return confirm(question);
  console.log(`${command} would ask "${question}" This dry run assumes yes.`);
  return true;
}
