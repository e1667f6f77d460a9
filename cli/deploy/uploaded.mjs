// Inspects the account after an upload. For a moment, the API can still report a new Worker as missing or empty.

import { setTimeout as sleep } from "node:timers/promises";

import { NO_SUCH_WORKER, NO_VERSIONS } from "./account.mjs";
import { ApiError } from "./api.mjs";
import { settingsOf } from "./settings.mjs";

/** @typedef {import("./account.mjs").Account | import("./temporary.mjs").TemporaryAccount} AnyAccount */

const RETRY_DELAYS_MS = [500, 1000, 2000, 4000];

/**
 * Reads a Worker, and retries with backoff while it is missing or empty.
 *
 * @param {AnyAccount} account
 * @param {string} name
 */
async function readSettled(account, name) {
  for (const delayMs of RETRY_DELAYS_MS) {
    const worker = await account.worker(name).catch((error) => {
      if (!(error instanceof ApiError && [NO_SUCH_WORKER, NO_VERSIONS].includes(error.code))) throw error;
    });
    if (worker && !worker.isEmpty) return worker;
    await sleep(delayMs);
  }
  return account.worker(name);
}

/**
 * Throws unless the Worker has the wanted log setting. Wrangler reports success even if it could not update it.
 *
 * @param {AnyAccount} account
 * @param {string} name
 * @param {import("./settings.mjs").Settings} wanted
 */
export async function confirmLogs(account, name, wanted) {
  /** @param {string} cause */
  const unconfirmed = (cause) =>
    new Error(`The log setting is unconfirmed. ${cause}\nRun this command again, or check it in the dashboard.`);
  const worker = await readSettled(account, name).catch((error) => {
    throw unconfirmed(error.message);
  });
  if (!worker || worker.isEmpty) throw unconfirmed(`Cloudflare returned no settings for the Worker "${name}".`);
  const { logs, traces } = settingsOf(worker);
  if (logs !== wanted.logs) throw new Error(`Logs are still ${logs ? "on" : "off"}. Run this command again.`);
  if (traces && !wanted.traces) throw new Error("Traces are still on. Run this command again.");
}

/**
 * Deletes what a failed first upload created, because it would block the next attempt.
 *
 * @param {AnyAccount} account
 * @param {string} name no Worker had this name before the upload
 * @param {boolean} hadDatabase whether a database did
 */
export async function deleteLeftovers(account, name, hadDatabase) {
  const worker = await readSettled(account, name);
  // The upload itself succeeded, so the Worker uses the database.
  if (worker && !worker.isEmpty) return;
  const database = hadDatabase ? undefined : (await account.databases()).find((other) => other.name === name);
  if (database) await account.deleteDatabase(database);
  if (worker) await account.deleteWorker(name);
}
