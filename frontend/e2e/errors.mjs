// Collects what the pages of a browser context report as errors.

/**
 * A failed request: its HTTP status, Chromium's error code such as "ERR_FAILED" (a request that the
 * test aborted), "WebSocket", or "chunk" for the wasm loader's own report of a failed download.
 * @typedef {number | string} NetworkError
 */

/** The network errors of a page that has lost its connection. Its prefetches can fail too. */
export const OFFLINE = ["ERR_INTERNET_DISCONNECTED", "WebSocket", "chunk"];

/** The network errors of a page whose server stops, possibly in the middle of a response. */
export const SERVER_DOWN = [
  "ERR_CONNECTION_REFUSED",
  "ERR_CONNECTION_RESET",
  "ERR_EMPTY_RESPONSE",
  "ERR_INCOMPLETE_CHUNKED_ENCODING",
  "ERR_CONTENT_LENGTH_MISMATCH",
  "WebSocket",
  "chunk",
];

/** The network errors of a page whose lab or room does not exist. */
export const GONE = [404, "WebSocket"];

/** A lab answers an injected fault or crash with 503, and any lesson may inject one. */
const LAB_REQUEST = /\/api\/labs\/[^/]+\//;

/**
 * The failed request that a console message reports, if any. The browser logs each one.
 * @param {string} text
 * @returns {NetworkError | undefined}
 */
function networkErrorIn(text) {
  if (text.startsWith("WebSocket connection to ")) return "WebSocket";
  if (text.startsWith("TypeError: Failed to fetch\n")) return "chunk";
  const [, status, code] = /^Failed to load resource: (?:.* status of (\d+)|net::(\w+))/.exec(text) ?? [];
  return status ? Number(status) : code;
}

/**
 * Returns a list that fills with the uncaught exceptions and console errors of every tab, except
 * the expected network errors. A wasm panic is both.
 * @param {import("playwright-core").BrowserContext} context
 * @param {NetworkError[]} expected
 */
export function watchErrors(context, expected) {
  /** @type {string[]} */
  const errors = [];
  context.on("weberror", (event) => errors.push(`uncaught: ${event.error().message}`));
  context.on("console", (message) => {
    if (message.type() !== "error") return;
    const [kind, { url }] = [networkErrorIn(message.text()), message.location()];
    const isExpected = (kind && expected.includes(kind)) || (kind === 503 && LAB_REQUEST.test(url));
    if (!isExpected) errors.push(`${message.text()} (${url})`);
  });
  return errors;
}
