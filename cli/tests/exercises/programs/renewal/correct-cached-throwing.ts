// Correct: a write-through cache holds the latest grant and reloads after a crash. Renewal needs the
// current, unexpired fencing token, and throws otherwise. Release zeroes the expiry, so a clock step
// cannot revive the grant. A retry of a granted acquire is rejected.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };
type Result = { outcome: "granted" | "renewed"; token: number } | { outcome: "held" | "lost" | "released" };
type Grant = { holder: string; token: number; expiresAt: number };

export class LeaseAuthority extends DurableObject {
  #grant: Grant = { holder: "", token: 0, expiresAt: 0 };

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    void ctx.blockConcurrencyWhile(async () => {
      this.#grant = (await ctx.storage.get<Grant>("grant")) ?? this.#grant;
    });
  }

  async acquire({ holder, requestId, ttlMs }: Acquire): Promise<Result> {
    if (await this.ctx.storage.get<boolean>(`request:${requestId}`)) return { outcome: "lost" };
    if (Date.now() < this.#grant.expiresAt) return { outcome: "held" };
    const token = this.#grant.token + 10;
    this.#grant = { holder, token, expiresAt: Date.now() + ttlMs };
    await this.ctx.storage.put<Grant | boolean>({ grant: this.#grant, [`request:${requestId}`]: true });
    return { outcome: "granted", token };
  }

  async renew({ token, ttlMs }: Renew): Promise<Result> {
    if (token !== this.#grant.token || Date.now() >= this.#grant.expiresAt) {
      throw new Error(`Fencing token ${token} is not active. Acquire the lease again.`);
    }
    this.#grant = { ...this.#grant, expiresAt: Math.max(this.#grant.expiresAt, Date.now() + ttlMs) };
    await this.ctx.storage.put("grant", this.#grant);
    return { outcome: "renewed", token };
  }

  async release({ token }: Release): Promise<Result> {
    if (token !== this.#grant.token) return { outcome: "lost" };
    this.#grant = { ...this.#grant, expiresAt: 0 };
    await this.ctx.storage.put("grant", this.#grant);
    return { outcome: "released" };
  }
}
