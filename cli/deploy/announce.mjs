// Prints the end of a successful deploy: where the site is, and who can use it.

import { launcher } from "../launcher.mjs";
import { renderQrCode } from "../qr-code.mjs";

/**
 * @param {string} url
 * @param {import("../deploy.mjs").Plan} plan
 * @param {boolean} isTemporary
 */
export function announce(url, { name, settings, newDomain, generatedCode }, isTemporary) {
  const invitation = generatedCode && `${url}/#access=${generatedCode}`;
  const redeploy = `${launcher()} deploy --name ${name}${isTemporary ? " --temporary" : ""}`;
  const replacing = `To replace a lost code, run:\n  ${redeploy} --new-access-code`;
  const hasGuests = Number(settings.vars.GUEST_BUDGET) > 0;
  // A public site's QR code is the one that ends up on a slide.
  const scanned = invitation && !hasGuests ? invitation : url;
  const label =
    scanned === url ? "This QR code has the public link." : "This QR code is private: it has the access code.";
  console.log(`\n${renderQrCode(scanned)}\n${label}\n\nFencepost is on ${url}`);
  if (settings.hasAccessCode) {
    console.log(
      `That link is safe to post. Visitors get ${hasGuests ? "live labs, within the guest budget" : "simulated labs"}.`,
    );
  } else {
    console.log(`Anyone with that link can create labs and rooms. To end that, run:\n  ${redeploy} --new-access-code`);
  }
  if (newDomain) console.log("A new domain can take a few minutes to get its certificate.");
  if (settings.hasAccessCode && !invitation) {
    console.log(`For an invitation link, enter the access code at ${url}/status\n${replacing}`);
  }
  if (isTemporary) {
    console.log(
      "This deployment will be deleted within the hour unless you open the claim URL above. Anyone with that URL can claim the account.",
    );
  }
  if (invitation) {
    console.log(`
Open this private invitation link, and save it:
  ${invitation}
It contains the access code, so share it only with people you invite.

${replacing}`);
  }
}
