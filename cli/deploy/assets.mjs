// Prepares the static assets for one upload.

import { join } from "node:path";

import { createTemporaryFolder } from "../files.mjs";
import { refuse } from "../refuse.mjs";
import { FORMER_NAMES, listFiles } from "../site/archive.mjs";
import { prepareSite } from "../site/prepare.mjs";
import { Account } from "./account.mjs";

/** https://developers.cloudflare.com/workers/platform/claim-deployments/ */
const TEMPORARY_ASSET_BYTES_MAX = 5 * 2 ** 20;
const TEMPORARY_ASSETS_MAX = 1000;

/** Ends the command if the site has too many files for a temporary account. */
export function checkTemporaryLimit() {
  // Wrangler leaves out `_headers` and `_redirects`. The CLI's download adds its archive, and a checksum for each name.
  const files = listFiles(join(import.meta.dirname, "../page")).length + FORMER_NAMES.length;
  if (files <= TEMPORARY_ASSETS_MAX) return;
  refuse(
    `The site has ${files} files, and a temporary account allows ${TEMPORARY_ASSETS_MAX}. Omit --temporary to use your own free account.`,
  );
}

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
  const folder = createTemporaryFolder("assets").path;
  await prepareSite(folder, {
    origin: host && `https://${host}`,
    assetBytesMax: isTemporary ? TEMPORARY_ASSET_BYTES_MAX : undefined,
  });
  return folder;
}
