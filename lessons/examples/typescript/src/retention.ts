// Prunes a coordinator's storage, and decides what it means that a transaction has no record.

import { type Deadline, retentionMs, type Retryable, type Timeout } from "./idempotency";

export type Timing = Retryable & Deadline;
/** `timeout`: the transaction never started and never will. `expired`: it is too old to tell whether it ran. */
export type TooLate = Timeout | { outcome: "expired" };

export class Retention {
  readonly #storage: DurableObjectStorage;
  readonly #env: Env;

  constructor(storage: DurableObjectStorage, env: Env) {
    this.#storage = storage;
    this.#env = env;
  }

  /** The rule that `run` and `status` share when they find no record. Returns undefined if it may still start. */
  rejectIfLate({ createdAt, notAfterMs }: Timing): TooLate | undefined {
    if (this.#tombstone()) return { outcome: "timeout" };
    const now = Date.now();
    const cutoff = now - retentionMs(this.#env);

    // Age before deadline: a transfer that was paid and pruned would get `timeout`, and its client would pay again.
    if (createdAt !== undefined && createdAt < cutoff) return { outcome: "expired" };
    if (notAfterMs === undefined || now <= notAfterMs) return undefined;

    // Tombstone: a delayed request with a later deadline, or a clock that steps back, would start
    // the transfer after its client has paid with a new ID. The output gate holds the response for both writes.
    this.#storage.kv.put<Retryable>("tombstone", { createdAt });
    if (createdAt !== undefined) void this.#storage.setAlarm(this.#pruneAt(createdAt));
    return { outcome: "timeout" };
  }

  /** Deletes everything if it is old enough, or sets the alarm for that time. Without `createdAt`, keeps it. */
  async prune(createdAt: number | undefined): Promise<void> {
    if (createdAt === undefined) return;
    const pruneAt = this.#pruneAt(createdAt);
    await (Date.now() < pruneAt ? this.#storage.setAlarm(pruneAt) : this.#storage.deleteAll());
  }

  pruneTombstone(): Promise<void> {
    return this.prune(this.#tombstone()?.createdAt);
  }

  #pruneAt(createdAt: number): number {
    return createdAt + 2 * retentionMs(this.#env);
  }

  #tombstone(): Retryable | undefined {
    return this.#storage.kv.get<Retryable>("tombstone");
  }
}
