// Runs inside workerd. Wraps the built Worker, so that a test can delay or drop messages to an account.

import { env } from "cloudflare:workers";

import { Account as RealAccount } from "./index.js";

export * from "./index.js";
export { default } from "./index.js";

async function passGate(account, method) {
  if (!account.startsWith("gated-")) return;
  const response = await env.GATE.fetch(`http://gate/${account}/${method}`);
  if (!response.ok) throw new Error("The test dropped this message.");
}

export class Account extends RealAccount {
  constructor(ctx, bindings) {
    super(ctx, bindings);
    this.accountName = ctx.id.name;
  }

  // The Rust Worker calls its Durable Objects with fetch.
  async fetch(request) {
    await passGate(this.accountName, new URL(request.url).pathname.slice(1));
    return super.fetch(request);
  }

  // The TypeScript Worker uses RPC.
  async prepare(request) {
    await passGate(this.accountName, "prepare");
    return super.prepare(request);
  }

  async commit(request) {
    await passGate(this.accountName, "commit");
    return super.commit(request);
  }
}
