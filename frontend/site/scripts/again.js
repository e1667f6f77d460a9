// For a page that does not start. While a release spreads, a file can be missing for a moment, and a
// browser may keep it as missing for a year: then it is asked for past the cache, and the page loaded
// once more.

async function again() {
  // A request for the page's JSON would use up its preload. No JSON file is cached for that long.
  const names = [...document.querySelectorAll("script[src], link[href^='/']:not([href$='.json'])")].map((one) => one.src || one.href);
  const isMissing = async (name) => (await fetch(name)).status === 404;
  const missing = [];
  for (const name of new Set(names)) if (await isMissing(name)) missing.push(name);
  const found = await Promise.all(missing.map(async (name) => (await fetch(name, { cache: "reload" })).ok));
  if (found.some(Boolean)) location.reload();
  else if (missing.length > 0) giveUp();
}

/** The page's text says that the program did not come (frontend/site/templates/layout.html). */
const giveUp = () => document.getElementById("shell")?.setAttribute("data-state", "failed");

// Before the program has started, the page's text stands there and waits for it (shell.js).
const isWaiting = () => document.querySelector("#shell:not([data-state=ready])") !== null;
setTimeout(() => isWaiting() && again().catch(giveUp), 5000);
