// Prints a local server's start: where it is, and who can use it.

import { renderQrCode } from "../qr-code.mjs";
import { addresses } from "./addresses.mjs";
import { wslAdvice } from "./wsl.mjs";

/** @param {string} budget */
const inMeasures = (budget) =>
  `${Number(budget).toLocaleString("en-US")} requests, rows written or seconds of active time`;

/**
 * @param {object} server
 * @param {string} server.url
 * @param {number} server.port
 * @param {string} server.folder
 * @param {boolean} server.isOnNetwork
 * @param {boolean} server.isBehindNat
 * @param {ReturnType<typeof import("./settings.mjs").variablesOf>} vars
 * @param {string} [invitation] the link with a generated code. A code that the owner chose is never printed.
 */
export function announce({ url, port, folder, isOnNetwork, isBehindNat }, vars, invitation) {
  const { ACCESS_CODE: code, DAILY_BUDGET: budget, GUEST_BUDGET: guestBudget, PUBLIC_URL: publicUrl } = vars;
  const isShared = isOnNetwork || publicUrl;
  const saved = [
    code && "--no-access-code",
    budget && "--no-budget",
    guestBudget && "--no-guest-budget",
    publicUrl && "--no-public-url",
  ].filter(Boolean);
  const lines = [
    `Fencepost is on ${url}`,
    `Labs are stored in ${folder} and deleted after 24 idle hours. Press Ctrl+C to stop.`,
    code &&
      `New ${guestBudget ? "rooms" : "labs and rooms"} need the access code. Attendees need only their room's code.`,
    code && !invitation && `For an invitation link, enter the access code at ${url}/status`,
    !code &&
      isShared &&
      "Anyone who can reach this server can create labs and rooms. To end that, add --new-access-code.",
    budget && `The daily budget is ${inMeasures(budget)}, whichever comes first. It resets at 00:00 UTC.`,
    code && guestBudget && `Visitors without the code can use ${inMeasures(guestBudget)} a day.`,
    saved.length > 0 && `The next start keeps these settings. To remove one, use ${saved.join(" or ")}.`,
  ];
  console.log(lines.filter(Boolean).join("\n"));
  if (isShared) console.log(howToJoin(port, publicUrl, isBehindNat));
  if (invitation) {
    console.log(
      `\nOpen this private invitation link. It contains the access code, so don't project it:\n  ${invitation}`,
    );
  }
}

/**
 * @param {number} port
 * @param {string} publicUrl
 * @param {boolean} isBehindNat
 */
function howToJoin(port, publicUrl, isBehindNat) {
  const [first, ...others] = publicUrl ? [publicUrl] : addresses(port);
  if (!first) return "No external IPv4 address found. Connect to a network so that attendees can join.";
  if (isBehindNat && !publicUrl) return wslAdvice(first, port);
  const advice =
    "\nMany guest networks block traffic between devices. If attendees can't connect, try another network.";
  return `\n${renderQrCode(first)}\n\nAttendees can open ${[first, ...others].join(" or ")}${publicUrl ? "" : advice}`;
}
