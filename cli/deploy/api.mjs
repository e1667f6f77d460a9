// A client for Cloudflare's API. Wrangler has no commands to find Workers, read all their settings or detach a domain.

import { setTimeout as sleep } from "node:timers/promises";

import { proxyInUse, rootCause } from "./proxy.mjs";

const BASE_URL = process.env.CLOUDFLARE_API_BASE_URL ?? "https://api.cloudflare.com/client/v4";
const TIMEOUT_MS = 30_000;
const ATTEMPTS = 3;
const PAGE_SIZE = 50;

export const TOKEN_ADVICE =
  'a token from the template "Edit Cloudflare Workers" with the "D1: Edit" permission added: ' +
  "https://dash.cloudflare.com/profile/api-tokens";

export const EMAIL_UNVERIFIED = 10034;
export const EMAIL_ADVICE =
  "Cloudflare requires a verified email address before an account can use Workers. Open the link in its " +
  "verification email, or request a new one at https://dash.cloudflare.com/profile, then deploy again.";

export class ApiError extends Error {
  /**
   * @param {string} request
   * @param {number} status
   * @param {{ code: number, message: string }[]} errors
   */
  constructor(request, status, errors = []) {
    const reasons = errors.map(({ code, message }) => `\n  ${message} [code: ${code}]`);
    super(`${request} returned HTTP ${status}.${reasons.join("")}`);
    this.code = errors[0]?.code;
    this.isDenied = status === 401 || status === 403;
    if (this.code === EMAIL_UNVERIFIED) {
      this.message += `\n${EMAIL_ADVICE}`;
    } else if (this.isDenied) {
      this.message += `\nCloudflare denied access. Set CLOUDFLARE_API_TOKEN to ${TOKEN_ADVICE}`;
    }
  }
}

export class Api {
  #credentials;

  /** @param {Record<string, string>} credentials request headers */
  constructor(credentials) {
    this.#credentials = credentials;
  }

  /**
   * @param {"GET" | "PUT" | "DELETE"} method
   * @param {string} path
   * @param {object} [body]
   */
  async call(method, path, body) {
    return (await this.#send(method, path, body)).result;
  }

  /**
   * Reads every page of a list.
   *
   * @param {string} path
   * @returns {Promise<any[]>}
   */
  async list(path) {
    const items = [];
    for (let page = 1; ; page += 1) {
      const { result, result_info: info } = await this.#send("GET", `${path}?per_page=${PAGE_SIZE}&page=${page}`);
      items.push(...result);
      if (result.length < PAGE_SIZE || items.length >= info?.total_count) return items;
    }
  }

  /**
   * Retries a GET after a rate limit or server error.
   *
   * @param {string} method
   * @param {string} path
   * @param {object} [body]
   */
  async #send(method, path, body) {
    const headers = { ...this.#credentials, "content-type": "application/json" };
    for (let attempt = 1; ; attempt += 1) {
      const init = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(TIMEOUT_MS) };
      const response = await fetch(BASE_URL + path, init).catch((error) => {
        const advice = proxyInUse ? "Check the proxy in HTTPS_PROXY." : "Check your network, or set HTTPS_PROXY.";
        throw new Error(`Cannot reach ${BASE_URL}: ${rootCause(error).message}. ${advice}`);
      });
      /** @type {any} A successful DELETE may have no body. */
      const json = await response.json().catch(() => ({ success: method === "DELETE" }));
      if (response.ok && json.success) return json;
      const canRetry = method === "GET" && (response.status === 429 || response.status >= 500);
      if (!canRetry || attempt === ATTEMPTS) throw new ApiError(`${method} ${path}`, response.status, json.errors);
      await sleep(250 * attempt);
    }
  }
}
