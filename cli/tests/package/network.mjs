// Preloaded into the CLI with `node --import`, so that it reaches only the servers that a test started.

const { fetch } = globalThis;

globalThis.fetch = async (target, init) => {
  const url = new URL(target.url ?? target);
  // `trial` looks for a server on the default port, where a developer may be running one.
  if (url.port === "8787") throw new TypeError("fetch failed");
  if (url.hostname === "127.0.0.1") return fetch(target, init);
  const lookup = await fetch(`${process.env.CLOUDFLARE_API_BASE_URL}/resolve?url=${encodeURIComponent(url)}`);
  const { origin, status, body } = (await lookup.json()).result;
  return origin ? fetch(new URL(url.pathname + url.search, origin), init) : new Response(body, { status });
};
