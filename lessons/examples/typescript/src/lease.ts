import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";

import { type Deadline, IdempotencyLog, type Retryable, type Timeout, type Unrepeatable } from "./idempotency";
import { checkId, checkInteger, checkTime, rejectUnknown } from "./validate";

const MAX_TTL_MS = 60 * 60 * 1000;

type Grant = { holder: string; token: number; expiresAt: number };

export type AcquireRequest = { holder: string; requestId: string; ttlMs: number } & Retryable & Deadline;
export type AcquireResult =
  | { outcome: "granted"; token: number; ttlMs: number }
  | { outcome: "held"; holder: string; ttlMs: number }
  | { outcome: "lost" }
  | Unrepeatable
  | Timeout;
/** Identifies a grant. The token is enough, but a `holder` must match too. */
export type GrantId = { token: number; holder?: string };
export type RenewResult = { outcome: "renewed"; token: number; ttlMs: number } | { outcome: "lost" };

/**
 * Grants one lease to one holder at a time. Each grant has a higher fencing token than the last.
 * A holder can pause past its expiry without noticing, so the resource must check that token.
 */
export class LeaseAuthority extends DurableObject<Env> {
  static {
    // The runtime may run these again after a dropped connection. A second `release` would report `lost`.
    retryable(this.prototype.acquire, this.prototype.renew);
  }

  readonly #requests = new IdempotencyLog<number>(this.ctx.storage, this.env);

  acquire({ holder, requestId, ttlMs, createdAt, notAfterMs, ...unknown }: AcquireRequest): AcquireResult {
    rejectUnknown(unknown);
    checkId("holder", holder);
    checkId("requestId", requestId);
    checkInteger("ttlMs", ttlMs, 1, MAX_TTL_MS);
    checkTime("createdAt", createdAt);
    checkTime("notAfterMs", notAfterMs);
    const now = Date.now();
    const active = this.#activeGrant(now);

    // Idempotency key: a client whose response was lost would be locked out by its own grant,
    // and a late duplicate would take the lease for a client that has already finished.
    const attempt = { id: requestId, args: [holder, ttlMs], createdAt, notAfterMs };
    const earlier = this.#requests.find(attempt);
    if (earlier) {
      if (earlier.outcome !== "duplicate") return earlier;
      if (active?.token !== earlier.result) return { outcome: "lost" };
      return { outcome: "granted", token: active.token, ttlMs: active.expiresAt - now };
    }

    // No reentry by name: two processes with the same name would both hold the lease.
    if (active) return { outcome: "held", holder: active.holder, ttlMs: active.expiresAt - now };

    // Persistent counter: a token kept in memory restarts after a crash, and one read from a clock can go backward.
    const { kv } = this.ctx.storage;
    const token = (kv.get<number>("lastToken") ?? 0) + 1;
    this.ctx.storage.transactionSync(() => {
      kv.put("lastToken", token);
      kv.put<Grant>("grant", { holder, token, expiresAt: now + ttlMs });
      this.#requests.record(attempt, token);
    });
    // Relative expiry: a client with a skewed clock would misread a timestamp.
    return { outcome: "granted", token, ttlMs };
  }

  renew({ token, holder, ttlMs, ...unknown }: GrantId & { ttlMs: number }): RenewResult {
    rejectUnknown(unknown);
    checkGrantId({ token, holder });
    checkInteger("ttlMs", ttlMs, 1, MAX_TTL_MS);
    const now = Date.now();
    const active = this.#activeGrant(now);

    // Renewal is not acquisition: a new token would let a paused holder write stale data past the fence.
    if (!active || !matches(active, { token, holder })) return { outcome: "lost" };

    // Never shorten a lease: a late renewal would take away time that the holder is counting on.
    const expiresAt = Math.max(active.expiresAt, now + ttlMs);
    this.ctx.storage.kv.put<Grant>("grant", { ...active, expiresAt });
    return { outcome: "renewed", token, ttlMs: expiresAt - now };
  }

  release({ token, holder, ...unknown }: GrantId): { outcome: "released" | "lost" } {
    rejectUnknown(unknown);
    checkGrantId({ token, holder });
    // Compare before releasing: a late release would end the next holder's lease.
    const active = this.#activeGrant(Date.now());
    if (!active || !matches(active, { token, holder })) return { outcome: "lost" };
    this.ctx.storage.kv.delete("grant");
    return { outcome: "released" };
  }

  // Expiry on read: an alarm can fire late, which would keep a crashed holder's lease alive.
  #activeGrant(now: number): Grant | undefined {
    const grant = this.ctx.storage.kv.get<Grant>("grant");
    return grant && now < grant.expiresAt ? grant : undefined;
  }
}

function checkGrantId({ token, holder }: GrantId): void {
  checkInteger("token", token, 1);
  if (holder !== undefined) checkId("holder", holder);
}

function matches(grant: Grant, { token, holder = grant.holder }: GrantId): boolean {
  return grant.token === token && grant.holder === holder;
}
