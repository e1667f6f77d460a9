// Lets the pages work without a network, all of them once one has been open. `cargo xtask` puts in
// the names of the files (frontend/site/src/service_worker.rs).
//
// Invariant: with a network nobody is given an old page. Names with a hash never change, so they come
// from here; everything else is asked for first. The API is never answered from here.

// A browser takes this script as new when any of the files has changed: it names their contents too.
const FILES = new Map(/* files */);
const KEPT = "files";
const HASHED = /-[0-9a-f]{16}\.\w+$/;

const pathOf = (request) => new URL(request.url).pathname;

/**
 * Keeps this release's files: first those with a hash, which the pages name, then the rest. What no
 * page names any more goes last, so that an end in the middle breaks nothing.
 */
async function keep() {
  const kept = await caches.open(KEPT);
  const there = new Set((await kept.keys()).map(pathOf));
  const files = [...FILES.keys()];
  const hashed = files.filter((file) => HASHED.test(file));
  const others = files.filter((file) => !HASHED.test(file));
  for (const file of [...hashed.filter((file) => !there.has(file)), ...others]) {
    // One after the other, behind what the page itself asks for; past a "not found" that was kept.
    await kept.add(new Request(file, { priority: "low", cache: "no-cache" }));
  }
  for (const path of there) if (!FILES.has(path)) await kept.delete(path);
}

/** While a release spreads, a file can be missing for a moment, and be kept as missing for a year. */
async function ask(request) {
  const answer = await fetch(request);
  return answer.status === 404 && HASHED.test(pathOf(request)) ? fetch(request, { cache: "reload" }) : answer;
}

/** Every lab has the same page, and every room. */
const keptUnder = (path) => /^\/(labs|room)(?=\/)/.exec(path)?.[0] ?? path;

async function answer(request) {
  const path = pathOf(request);
  const kept = () => caches.match(keptUnder(path));
  if (HASHED.test(path)) return (await kept()) ?? ask(request);
  try {
    return await fetch(request);
  } catch (error) {
    const found = await kept();
    if (found) return found;
    throw error;
  }
}

self.addEventListener("install", (event) => event.waitUntil(keep().then(() => self.skipWaiting())));
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));
self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (method === "GET" && origin === self.location.origin && !pathname.startsWith("/api/")) {
    event.respondWith(answer(event.request));
  }
});
