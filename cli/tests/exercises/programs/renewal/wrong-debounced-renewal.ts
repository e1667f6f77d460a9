// Mistake: a timer persists renewals after the response, so a crash loses them. Violates mutual exclusion.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

type Lease = { token: number; active: boolean; expiresAt: number };

export class LeaseAuthority extends DurableObject {
  #lease = this.ctx.storage.kv.get<Lease>("lease") ?? { token: 0, active: false, expiresAt: 0 };
  #timer: ReturnType<typeof setTimeout> | null = null;

  acquire({ ttlMs }: Acquire) {
    if (this.#lease.active && Date.now() <= this.#lease.expiresAt) return { outcome: "held" };
    this.#lease = { token: this.#lease.token + 1, active: true, expiresAt: Date.now() + ttlMs };
    this.#flush();
    return { outcome: "granted", token: this.#lease.token };
  }

  renew({ token, ttlMs }: Renew) {
    if (!this.#lease.active || this.#lease.token !== token) return { outcome: "lost" };
    this.#lease.expiresAt = Math.max(this.#lease.expiresAt, Date.now() + ttlMs);
    this.#timer ??= setTimeout(() => this.#flush(), 250);
    return { outcome: "renewed", token };
  }

  release({ token }: Release) {
    if (this.#lease.token !== token) return { outcome: "lost" };
    this.#lease.active = false;
    this.#flush();
    return { outcome: "released" };
  }

  #flush() {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.ctx.storage.kv.put("lease", this.#lease);
  }
}
