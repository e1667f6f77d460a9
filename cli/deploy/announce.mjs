// Prints the end of a successful deploy: where the site is, and who can use it.

import { renderUnicodeCompact } from "uqr";

import { launcher } from "../launcher.mjs";
import { DAILY_BUDGET } from "./budgets.mjs";

/**
 * @param {string} url
 * @param {import("../deploy.mjs").Plan} plan
 * @param {boolean} isTemporary
 */
export function announce(url, { name, settings, newDomain, generatedCode }, isTemporary) {
  const invitation = generatedCode && `${url}/#access=${generatedCode}`;
  const redeploy = `${launcher()} deploy --name ${name}${isTemporary ? " --temporary" : ""}`;
  console.log(`\n${renderUnicodeCompact(invitation ?? url)}\n\nFencepost is on ${url}`);
  if (newDomain) console.log("A new domain can take a few minutes to get its certificate.");
  if (settings.hasAccessCode && !invitation) {
    console.log(`For an invitation link, enter the access code at ${url}/status`);
  }
  if (isTemporary) {
    console.log(
      "This deployment will be deleted within the hour unless you open the claim URL above. Anyone with that URL can claim the account.",
    );
  }
  if (invitation) {
    console.log(`
Open this invitation link, and save it:
  ${invitation}
The link and the QR code contain the access code. Share them only with people you invite.

To replace a lost code, set FENCEPOST_ACCESS_CODE to a new one and run:
  ${redeploy}`);
  }
  if (!settings.hasAccessCode) {
    console.error(`
Warning: this site is open. Anyone with its URL can create labs and rooms, which count toward your quota or bill.
To protect it, set FENCEPOST_ACCESS_CODE to a code of your choice and run:
  ${redeploy}${Number(settings.vars.DAILY_BUDGET) > 0 ? "" : ` --budget ${DAILY_BUDGET}`}`);
  }
}
