import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";

import { type Deadline, IdempotencyLog, type Retryable, type Timeout, type Unrepeatable } from "./idempotency";
import { checkId, checkInteger, checkTime, MAX_AMOUNT, rejectUnknown } from "./validate";

export type ApplyRequest = { opId: string; key: string; delta: number } & Retryable & Deadline;
type Applied = { sequence: number; value: number };
export type ApplyResult =
  ({ outcome: "applied" | "duplicate" } & Applied) | { outcome: "sealed" | "overflow" } | Unrepeatable | Timeout;

/** The single writer for a set of counters. Each name has one Durable Object, so there is no leader to elect. */
export class Shard extends DurableObject<Env> {
  static {
    // These methods are idempotent, so the runtime may run them again after a dropped connection.
    retryable(this.prototype.apply, this.prototype.read, this.prototype.seal);
  }

  readonly #operations = new IdempotencyLog<Applied>(this.ctx.storage, this.env);

  /** Adds `delta` to a counter, and gives the operation the shard's next sequence number. */
  apply({ opId, key, delta, createdAt, notAfterMs, ...unknown }: ApplyRequest): ApplyResult {
    rejectUnknown(unknown);
    checkId("opId", opId);
    checkId("key", key);
    checkInteger("delta", delta, -MAX_AMOUNT, MAX_AMOUNT);
    checkTime("createdAt", createdAt);
    checkTime("notAfterMs", notAfterMs);
    const { kv } = this.ctx.storage;

    // Idempotency key: a client whose response was lost retries, and would add its delta twice.
    const attempt = { id: opId, args: [key, delta], createdAt, notAfterMs };
    const earlier = this.#operations.find(attempt);
    if (earlier) return earlier.outcome === "duplicate" ? { outcome: "duplicate", ...earlier.result } : earlier;

    // Seal before resharding: a client with the old shard map would make this shard a second writer for a moved key.
    if (kv.get("sealed")) return { outcome: "sealed" };

    // No await between read and write: awaiting a fetch or an RPC opens the input gate, and loses concurrent updates.
    const before = this.read({ key });
    const applied = { sequence: before.sequence + 1, value: before.value + delta };
    if (Math.abs(applied.value) > MAX_AMOUNT) return { outcome: "overflow" };

    // One transaction: an exception between these writes would leave a sequence number without its operation.
    this.ctx.storage.transactionSync(() => {
      kv.put("sequence", applied.sequence);
      kv.put(`counter:${key}`, applied.value);
      this.#operations.record(attempt, applied);
    });
    return { outcome: "applied", ...applied };
  }

  read({ key, ...unknown }: { key: string }): Applied {
    rejectUnknown(unknown);
    checkId("key", key);
    const { kv } = this.ctx.storage;
    return { sequence: kv.get<number>("sequence") ?? 0, value: kv.get<number>(`counter:${key}`) ?? 0 };
  }

  /** Makes the shard read-only for good, so that its counters can be copied to other shards. */
  seal(unknown = {}): { outcome: "sealed" } {
    rejectUnknown(unknown);
    this.ctx.storage.kv.put("sealed", true);
    return { outcome: "sealed" };
  }
}
