// `fencepost remove`: deletes a deployment, and only the resources that belong to it alone.

import { bindingOf, databaseOf, findDeployment, leftoverDatabaseAdvice } from "./deploy/account.mjs";
import { logIn } from "./deploy/login.mjs";
import { requireConsent } from "./deploy/prompt.mjs";
import { confirmDatabaseDeletion, deleteEmptyWorker, explainEmptyWorker } from "./deploy/resume.mjs";
import { parseName } from "./flags.mjs";
import { failWith } from "./refuse.mjs";
import { NPX } from "./shell.mjs";

/** @param {{ name: string, "dry-run"?: boolean, yes?: boolean }} flags */
export async function remove(flags) {
  const name = parseName(flags.name);
  const isDryRun = Boolean(flags["dry-run"]);
  const { account, isEmpty, database, summary } = await plan(name, isDryRun).catch(failWith("Nothing was deleted."));
  console.log(summary);
  if (isDryRun) return console.log("Dry run: nothing was changed.");
  await requireConsent("This cannot be undone. Continue?", flags.yes, "Nothing was deleted.");
  const deletion = isEmpty ? deleteEmptyWorker(account, name) : account.deleteWorker(name);
  await deletion.catch(failWith(`Could not delete deployment "${name}".`));
  if (database) {
    const outcome = `The Worker was deleted, but its database was not. To delete it, run: ${NPX} wrangler d1 delete ${name}`;
    await account.deleteDatabase(database).catch(failWith(outcome));
  }
  console.log(`Removed deployment "${name}".`);
}

/**
 * @param {string} name
 * @param {boolean} isDryRun
 */
async function plan(name, isDryRun) {
  const account = await logIn();
  const worker = await findDeployment(account, name);
  const others = await account.deployments();
  others.delete(name);
  const databases = await account.databases();
  const unshared = databases.filter((database) => ![...others.values()].some((other) => databaseOf(other, [database])));
  const namesake = unshared.find((database) => database.name === name);
  if (worker?.isEmpty) return { account, isEmpty: true, ...(await planForEmpty(name, namesake, isDryRun)) };
  if (!worker) {
    const advice = others.size > 0 ? ` Choose one with --name: ${[...others.keys()].join(", ")}.` : "";
    const leftover = namesake ? `\n${leftoverDatabaseAdvice(name)}` : "";
    throw new Error(`Your account has no deployment named "${name}".${advice}${leftover}`);
  }
  const database = databaseOf(worker, databases);
  // Plain `wrangler deploy --name` binds every Worker to the database "fencepost", even if it is already in use.
  const ownsDatabase = database?.name === name && unshared.includes(database);
  const bucket = bindingOf(worker, "FILES")?.bucket_name;
  const lines = [
    `  Delete  Worker "${name}", with all its labs, rooms and settings`,
    database &&
      (ownsDatabase ? `  Delete  database "${name}"` : `  Keep    database "${database.name}", which may be shared`),
    bucket && `  Keep    R2 bucket "${bucket}"`,
  ];
  return {
    account,
    isEmpty: false,
    database: ownsDatabase ? database : undefined,
    summary: lines.filter(Boolean).join("\n"),
  };
}

/**
 * A Worker without a version has no binding to show that the database with its name is its own.
 *
 * @param {string} name
 * @param {import("./deploy/account.mjs").Database | undefined} namesake
 * @param {boolean} isDryRun
 */
async function planForEmpty(name, namesake, isDryRun) {
  explainEmptyWorker(name);
  const database = namesake && (await confirmDatabaseDeletion(name, isDryRun)) ? namesake : undefined;
  const lines = [
    `  Delete  Worker "${name}", which has no version`,
    namesake && `  ${database ? "Delete" : "Keep  "}  database "${name}"`,
  ];
  return { database, summary: lines.filter(Boolean).join("\n") };
}
