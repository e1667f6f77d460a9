// Mistake: tokens come from the clock, and only memory guards against a step back. Violates increasing tokens.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

type Grant = { token: number; expiresAt: number };

class HybridClock {
  private last = 0;
  next() {
    return (this.last = Math.max(this.last + 1, Date.now()));
  }
}

export class LeaseAuthority extends DurableObject {
  private readonly clock = new HybridClock();

  async acquire({ ttlMs }: Acquire) {
    const grant = await this.ctx.storage.get<Grant>("grant");
    if (grant && Date.now() <= grant.expiresAt) return { outcome: "held" };
    const token = this.clock.next();
    await this.ctx.storage.put<Grant>("grant", { token, expiresAt: Date.now() + ttlMs });
    return { outcome: "granted", token };
  }

  async renew({ token, ttlMs }: Renew) {
    const grant = await this.ctx.storage.get<Grant>("grant");
    if (grant?.token !== token) return { outcome: "lost" };
    await this.ctx.storage.put<Grant>("grant", { token, expiresAt: Math.max(grant.expiresAt, Date.now() + ttlMs) });
    return { outcome: "renewed", token };
  }

  async release({ token }: Release) {
    const grant = await this.ctx.storage.get<Grant>("grant");
    if (grant?.token !== token) return { outcome: "lost" };
    await this.ctx.storage.delete("grant");
    return { outcome: "released" };
  }
}
