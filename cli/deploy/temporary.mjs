// A temporary one-hour account. Wrangler does not reveal its token, so every operation is a Wrangler command.

import { refuse } from "../refuse.mjs";
import { EMPTY_WORKER, NO_SUCH_WORKER, NO_VERSIONS } from "./account.mjs";
import { requireConsent } from "./prompt.mjs";
import { query, wrangler } from "./wrangler.mjs";

/** Wrangler's errors for a Worker without a version. */
const IS_EMPTY = new RegExp(`has no deployments|code: ${NO_VERSIONS}]`);

export class TemporaryAccount {
  /**
   * Asks for consent here, because Wrangler cannot prompt while its output is captured.
   *
   * @param {boolean | undefined} hasYesFlag
   */
  static async create(hasYesFlag) {
    if (process.env.CLOUDFLARE_API_TOKEN) {
      refuse("CLOUDFLARE_API_TOKEN is set, so you already have an account. Omit --temporary.");
    }
    console.log(
      "This creates a temporary account for one hour. By continuing, you accept Cloudflare's terms and privacy policy:\n" +
        "  https://www.cloudflare.com/terms/\n  https://www.cloudflare.com/privacypolicy/",
    );
    await requireConsent("Continue?", hasYesFlag, "Nothing was uploaded.");
    console.log("Cloudflare account: a temporary one. Wrangler prints its name and claim URL before the upload.");
    return new TemporaryAccount();
  }

  /**
   * @param {string} name
   * @returns {Promise<import("./account.mjs").Worker | undefined>}
   */
  async worker(name) {
    let deployment;
    try {
      deployment = read(["deployments", "status", "--name", name]);
    } catch (error) {
      if (IS_EMPTY.test(String(error))) return EMPTY_WORKER;
      throw error;
    }
    if (!deployment) return undefined;
    const version = read(["versions", "view", deployment.versions[0].version_id, "--name", name]);
    // Wrangler cannot read the log setting. Leaving it out turns logs off, which is the safe choice.
    return { bindings: version?.resources?.bindings ?? [], domains: [], hasWorkersDev: true };
  }

  /** @returns {Promise<import("./account.mjs").Database[]>} */
  async databases() {
    return read(["d1", "list"]);
  }

  /** @param {import("./account.mjs").Database} database */
  async deleteDatabase({ name }) {
    run(["d1", "delete", name]);
  }

  /** @param {string} name */
  async deleteWorker(name) {
    run(["delete", "--name", name]);
  }

  /** @param {string} name */
  async deleteAccessCode(name) {
    run(["secret", "delete", "ACCESS_CODE", "--name", name]);
  }
}

/** @param {string[]} args */
function read(args) {
  const { json, error } = query([...args, "--temporary"]);
  if (error === undefined || error.includes(`code: ${NO_SUCH_WORKER}]`)) return json;
  throw new Error(`wrangler ${args.join(" ")} failed:\n${error}`);
}

/** @param {string[]} args */
function run(args) {
  const { ok, stderr } = wrangler([...args, "--temporary"], { capture: true });
  if (!ok) throw new Error(`wrangler ${args.join(" ")} failed:\n${stderr}`);
}
