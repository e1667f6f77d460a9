// RPC cannot serialize a class instance, so every grant throws.
import { DurableObject } from "cloudflare:workers";

type Grant = { holder: string; requestId: string; token: number; expiresAt: number };

class Granted {
  outcome = "granted";
  constructor(public token: number) {}
}

export class LeaseAuthority extends DurableObject {
  acquire({ holder, requestId, ttlMs }: { holder: string; requestId: string; ttlMs: number }) {
    const active = this.#activeGrant();
    if (active?.requestId === requestId) return new Granted(active.token);
    if (active) return { outcome: "held" };
    return new Granted(this.#grant(holder, requestId, ttlMs));
  }

  renew({ token, ttlMs }: { holder: string; token: number; ttlMs: number }) {
    const active = this.#activeGrant();
    // A renewal never creates a grant: another client may have held the lease in the meantime.
    if (active?.token !== token) return { outcome: "lost" };
    const expiresAt = Math.max(active.expiresAt, Date.now() + ttlMs);
    this.ctx.storage.kv.put<Grant>("grant", { ...active, expiresAt });
    return { outcome: "renewed", token };
  }

  release({ token }: { holder: string; token: number }) {
    if (this.#activeGrant()?.token !== token) return { outcome: "lost" };
    this.ctx.storage.kv.delete("grant");
    return { outcome: "released" };
  }

  #grant(holder: string, requestId: string, ttlMs: number): number {
    const { kv } = this.ctx.storage;
    const token = (kv.get<number>("lastToken") ?? 0) + 1;
    kv.put("lastToken", token);
    kv.put<Grant>("grant", { holder, requestId, token, expiresAt: Date.now() + ttlMs });
    return token;
  }

  #activeGrant(): Grant | undefined {
    const grant = this.ctx.storage.kv.get<Grant>("grant");
    return grant && Date.now() < grant.expiresAt ? grant : undefined;
  }
}
