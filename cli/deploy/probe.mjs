// Sends requests to a deployment, and tells its responses from those of anything in front of it.

import { proxyInUse, rootCause } from "./proxy.mjs";

const TIMEOUT_MS = 10_000;

/** Something in front of the Worker stops the request, so a retry would not help. */
export class Blocked extends Error {}

/** The Worker did not respond. A new URL does this for a few minutes. */
export class Unreachable extends Error {}

/**
 * Returns the Worker's JSON response.
 *
 * @param {string} url
 * @param {RequestInit} [init]
 * @returns {Promise<any>}
 */
export async function probe(url, init) {
  let response, text;
  try {
    // Following a redirect would carry the access code to another host.
    response = await fetch(url, { ...init, redirect: "manual", signal: AbortSignal.timeout(TIMEOUT_MS) });
    text = await response.text();
  } catch (error) {
    throw networkError(/** @type {Error} */ (error));
  }
  const body = parse(text);
  if (response.ok ? body : body?.type?.startsWith("urn:fencepost:")) return body;
  throw responseError(response, text);
}

/** @param {string} text */
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * @param {Response} response
 * @param {string} text
 */
function responseError({ status, headers }, text) {
  const location = headers.get("location");
  if (headers.has("cf-access-domain") || /\.cloudflareaccess\.com\/|\/cdn-cgi\/access\//.test(location ?? "")) {
    return new Blocked("Cloudflare Access requires a sign-in.");
  }
  if (location) return new Blocked(`It redirects to ${location.split("?")[0]}.`);
  if ([401, 403, 407].includes(status)) {
    return new Blocked(`An access policy, firewall or proxy in front of the Worker returned HTTP ${status}.`);
  }
  // https://developers.cloudflare.com/workers/platform/limits/#daily-requests
  if (status >= 400 && /\b1027\b/.test(text)) {
    return new Blocked("The account has reached its daily quota of Worker requests. It resets at 00:00 UTC.");
  }
  if (status === 429) {
    return new Blocked("A rate limit, or the account's daily quota of Worker requests, returned HTTP 429.");
  }
  return new Unreachable(`It returned HTTP ${status}, and not Fencepost's API.`);
}

/** @param {Error} error */
function networkError(error) {
  const { message: cause, code } = rootCause(error);
  if (/SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code)) {
    return new Blocked(
      `Its certificate is not trusted (${cause}). If a proxy inspects TLS, set NODE_EXTRA_CA_CERTS to its certificate.`,
    );
  }
  const [, status] = /^Proxy response \((4\d\d)\)/.exec(cause) ?? [];
  if (status) return new Blocked(`Your proxy rejected the connection with HTTP ${status}.`);
  return new Unreachable(`The request${proxyInUse ? " through your proxy" : ""} failed: ${cause}.`);
}
