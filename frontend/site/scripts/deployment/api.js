// A small API client for the pages that load no wasm.

/** Also used by early.js and frontend/src/browser/storage.rs. */
const STORAGE_KEY = "fencepost.access";
const TIMEOUT_MS = 15_000;

/** @returns {string | null} */
export function savedAccessCode() {
  try {
    return JSON.parse(localStorage.getItem(STORAGE_KEY) ?? "null");
  } catch {
    return null;
  }
}

/** @param {string | null} code */
export function saveAccessCode(code) {
  try {
    if (code === null) localStorage.removeItem(STORAGE_KEY);
    else localStorage.setItem(STORAGE_KEY, JSON.stringify(code));
  } catch (cause) {
    throw new Error("This browser could not save the code. Allow site data for this site, then retry.", { cause });
  }
}

export class HttpError extends Error {
  /**
   * @param {number} status
   * @param {{ detail?: string, reason?: string }} [problem]
   */
  constructor(status, { detail, reason } = {}) {
    super(detail ?? `The response (HTTP ${status}) did not come from the Fencepost API.`);
    this.status = status;
    this.reason = reason;
  }
}

/**
 * Returns the response's JSON, or throws an error whose message can be shown.
 * @param {string} method
 * @param {string} path The part after `/api/`.
 * @param {{ body?: object, code?: string | null }} [options]
 * @returns {Promise<any>}
 */
export async function request(method, path, { body, code } = {}) {
  const response = await fetch(`/api/${path}`, {
    method,
    headers: { ...(body && { "content-type": "application/json" }), ...(code && { "fencepost-access-token": code }) },
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch((cause) => {
    throw new Error("The server did not respond. Check your connection, then retry.", { cause });
  });
  const json = await response.json().catch(() => undefined);
  if (!response.ok || json === undefined) throw new HttpError(response.status, json ?? {});
  return json;
}

/** @param {string} code */
export async function isAccepted(code) {
  // A header cannot carry other characters. Without a code, the server still reports a misconfigured secret.
  const canSend = /^[ -~]+$/.test(code);
  try {
    await request("GET", "access", { code: canSend ? code : null });
    return canSend;
  } catch (error) {
    if (error instanceof HttpError && error.status === 401) return false;
    throw error;
  }
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
