// Prepares the static assets for one upload.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { prepareSite } from "../site/prepare.mjs";
import { Account } from "./account.mjs";

/** https://developers.cloudflare.com/workers/platform/claim-deployments/ */
const TEMPORARY_ASSET_BYTES_MAX = 5 * 2 ** 20;

/**
 * Returns a folder that lasts until the process exits.
 *
 * @param {Account | import("./temporary.mjs").TemporaryAccount | undefined} account
 * @param {string} name the Worker's name
 * @param {string[]} domains its custom domains
 */
export async function prepareAssets(account, name, [domain]) {
  const isTemporary = account && !(account instanceof Account);
  const host = domain ?? (account instanceof Account ? await account.workersDevHost(name) : undefined);
  const folder = mkdtempSync(join(tmpdir(), "fencepost-assets-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  await prepareSite(folder, {
    origin: host && `https://${host}`,
    assetBytesMax: isTemporary ? TEMPORARY_ASSET_BYTES_MAX : undefined,
  });
  return folder;
}
