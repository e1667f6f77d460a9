// Opens a URL in the user's browser.

import { spawn } from "node:child_process";

/** @type {Partial<Record<NodeJS.Platform, string[]>>} */
const OPENERS = { darwin: ["open"], win32: ["cmd", "/c", "start", ""] };

/** @param {string} url */
export function openBrowser(url) {
  const [program, ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  const child = spawn(program, [...args, url], { stdio: "ignore", detached: true });
  // A missing browser is not an error, because callers also print the URL.
  child.on("error", () => {}).unref();
}
