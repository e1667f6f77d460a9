// The lease snippets of "The fix as code", with the `acquire` that they omit.

import { DurableObject } from "cloudflare:workers";

import { Renew } from "../../../../lessons/snippets/leases";

export class LeaseAuthority extends DurableObject {
  snippets = new Renew(this.ctx, this.env);

  acquire({ holder, ttlMs }) {
    const { kv } = this.ctx.storage;
    if (kv.get("grant")?.until > Date.now()) return { outcome: "held" };
    const token = this.snippets.nextToken();
    kv.put("grant", { holder, token, until: Date.now() + ttlMs });
    return { outcome: "granted", token };
  }

  renew(request) {
    const token = this.snippets.renew(request);
    return token === "lost" ? { outcome: "lost" } : { outcome: "renewed", token };
  }

  async release({ token }) {
    return { outcome: await this.snippets.release(token) };
  }
}
