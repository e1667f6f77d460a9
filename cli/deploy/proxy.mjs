// Makes every `fetch` in this process honor HTTPS_PROXY, as Wrangler does.

import { EnvHttpProxyAgent, setGlobalDispatcher } from "undici";

const { env } = process;

export const proxyInUse = Boolean(env.https_proxy || env.HTTPS_PROXY || env.http_proxy || env.HTTP_PROXY);

setGlobalDispatcher(
  new EnvHttpProxyAgent({
    noProxy: env.no_proxy || env.NO_PROXY || "localhost,127.0.0.1",
    // No keep-alive: connections would go stale while Wrangler blocks the event loop.
    pipelining: 0,
  }),
);

/**
 * Unwraps an error from `fetch`, whose own message is only "fetch failed".
 *
 * @param {Error & { code?: string }} error
 * @returns {{ message: string, code: string }}
 */
export function rootCause({ cause, message, code = "" }) {
  return cause instanceof Error ? rootCause(cause) : { message: message || code, code };
}
