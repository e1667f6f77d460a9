// One Durable Object per account, and a Worker that routes requests to it.
// Save it beside durable-object.toml, and run:
//
//   npx wrangler dev --config durable-object.toml
//
// POST {"account": "shop", "id": "refund-7", "amount": 2000} changes a balance,
// and GET /?account=shop reads it. After a 5xx response or none, the operation
// may have been applied, or may still be, so retry with the same body.
//
// durable-object.toml deploys it without a public URL. Authenticate users in
// your own Worker, and call this one from there through a service binding.

import { DurableObject } from "cloudflare:workers";

/** @typedef {{ACCOUNT: DurableObjectNamespace<Account>}} Env */

const TIMEOUT_MS = 10_000;
const STATUS = { applied: 200, duplicate: 200, invalid: 400, conflict: 409 };

/**
 * @param {unknown} value
 * @returns {value is string}
 */
const isName = (value) => typeof value === "string" && value !== "";

export class Account extends DurableObject {
  /**
   * @param {string} id The idempotency key, unique within this account.
   * @param {number} amount In cents. A debit can overdraw the account.
   */
  adjust(id, amount) {
    if (!isName(id) || !Number.isSafeInteger(amount)) return "invalid";
    const { kv } = this.ctx.storage;
    // If either write throws, both are rolled back.
    return this.ctx.storage.transactionSync(() => {
      const stored = kv.get(`operation:${id}`);
      if (stored === amount) return "duplicate";
      if (stored !== undefined) return "conflict";
      const balance = this.balance() + amount;
      if (!Number.isSafeInteger(balance)) throw new RangeError("Overflow.");
      kv.put("balance", balance);
      kv.put(`operation:${id}`, amount);
      return "applied";
    });
  }

  balance() {
    return Number(this.ctx.storage.kv.get("balance") ?? 0);
  }
}

/** @param {keyof typeof STATUS} outcome */
const respond = (outcome) =>
  Response.json({ outcome }, { status: STATUS[outcome] });

/**
 * @param {Request} request
 * @param {Env} env
 */
async function route(request, env) {
  if (request.method === "GET") {
    const account = new URL(request.url).searchParams.get("account");
    if (!isName(account)) return respond("invalid");
    const balance = await env.ACCOUNT.getByName(account).balance();
    return Response.json({ balance });
  }
  if (request.method !== "POST") {
    return new Response("Use GET or POST.", { status: 405 });
  }
  const { account, id, amount } = Object(await request.json().catch(() => {}));
  if (!isName(account)) return respond("invalid");
  return respond(await env.ACCOUNT.getByName(account).adjust(id, amount));
}

async function timeOut() {
  await scheduler.wait(TIMEOUT_MS);
  return new Response("Timed out. Retry with the same id.", { status: 504 });
}

/** @type {ExportedHandler<Env>} */
export default {
  fetch: (request, env) => Promise.race([route(request, env), timeOut()]),
};
