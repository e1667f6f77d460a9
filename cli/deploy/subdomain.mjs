// Registers an account's workers.dev subdomain, which is in the URL of all its Workers.
//
// Wrangler can do this too, but if it detects a coding agent, it takes its working folder's name without asking.

import { ApiError } from "./api.mjs";
import { prompt } from "./prompt.mjs";

const NAME_TAKEN = 10031;
const DNS_LABEL = /^(?!-)[a-z0-9-]{1,63}(?<!-)$/;
const SPELLING_ADVICE = "Use up to 63 lowercase letters, digits and hyphens, with no hyphen at either end.";

export const NO_SUBDOMAIN = "Your account has no workers.dev subdomain.";

/** @param {import("./account.mjs").Account} account */
export async function chooseSubdomain(account) {
  const advice = `Register one at https://dash.cloudflare.com/${account.id}/workers/onboarding and deploy again.`;
  if (!process.stdin.isTTY) throw new Error(`${NO_SUBDOMAIN} ${advice}`);
  console.log(`${NO_SUBDOMAIN} All its Workers will be at WORKER.SUBDOMAIN.workers.dev.`);
  for (;;) {
    const subdomain = await prompt("Subdomain to register (lowercase letters, digits and hyphens): ");
    if (!subdomain) throw new Error(`No subdomain was entered. ${advice}`);
    if (!DNS_LABEL.test(subdomain)) {
      console.log(`Invalid subdomain "${subdomain}". ${SPELLING_ADVICE}`);
      continue;
    }
    try {
      return await account.registerSubdomain(subdomain);
    } catch (error) {
      if (!(error instanceof ApiError && error.code === NAME_TAKEN)) throw error;
      console.log(`The subdomain "${subdomain}" is unavailable. Choose another.`);
    }
  }
}
