// Breaks No revival: release sets the expiry to the current time. If the clock then steps back, the
// released grant looks active and a late renewal succeeds.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };
type Result = { outcome: "granted" | "renewed"; token: number } | { outcome: "held" | "lost" | "released" };
type Grant = { holder: string; token: number; expiresAt: number };

export class LeaseAuthority extends DurableObject {
  acquire({ holder, ttlMs }: Acquire): Result {
    const { kv } = this.ctx.storage;
    const grant = kv.get<Grant>("grant");
    if (grant && Date.now() < grant.expiresAt) return { outcome: "held" };
    const token = (kv.get<number>("lastToken") ?? 0) + 1;
    kv.put("lastToken", token);
    kv.put<Grant>("grant", { holder, token, expiresAt: Date.now() + ttlMs });
    return { outcome: "granted", token };
  }

  renew(request: Renew): Result {
    const { kv } = this.ctx.storage;
    const grant = kv.get<Grant>("grant");
    if (!grant) return { outcome: "lost" };
    const expired = Date.now() >= grant.expiresAt;
    if (expired || grant.token !== request.token) return { outcome: "lost" };
    kv.put<Grant>("grant", { ...grant, expiresAt: Math.max(grant.expiresAt, Date.now() + request.ttlMs) });
    return { outcome: "renewed", token: request.token };
  }

  release({ token }: Release): Result {
    const { kv } = this.ctx.storage;
    const grant = kv.get<Grant>("grant");
    if (!grant || grant.token !== token) return { outcome: "lost" };
    kv.put<Grant>("grant", { ...grant, expiresAt: Date.now() });
    return { outcome: "released" };
  }
}
