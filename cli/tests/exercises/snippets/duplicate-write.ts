// The claim and idempotency snippets of "The fix as code", with the versions that the contract adds.

import { DurableObject } from "cloudflare:workers";

import { Claim, IdempotentWrite } from "../../../../lessons/snippets/leases";

export class FencedResource extends DurableObject {
  claim({ token }) {
    return { outcome: new Claim(this.ctx, this.env).claim(token) };
  }

  write({ writeId: id, token, key, value }) {
    const { kv } = this.ctx.storage;
    const outcome = new IdempotentWrite(this.ctx, this.env).write({ id, token, key, value, operation: `set ${value}` });
    if (outcome === "applied") {
      const version = this.read({ key }).version + 1;
      kv.put(`version:${key}`, version);
      kv.put(`result:${id}`, version);
    }
    return { outcome, version: kv.get(`result:${id}`) };
  }

  read({ key }) {
    const { kv } = this.ctx.storage;
    return { value: kv.get(`value:${key}`) ?? null, version: kv.get(`version:${key}`) ?? 0 };
  }
}
