import { DurableObject } from "cloudflare:workers";

import type { Env } from "./env";
import { IdempotencyLog, type Retryable, type Unrepeatable } from "./idempotency";
import { checkCreatedAt, checkId, checkInteger, checkText } from "./validate";

const MAX_VALUE_BYTES = 8192;

/** `version` counts the writes to a key. */
export type Entry = { value: string | null; version: number };
type Fenced = { outcome: "fenced"; highWaterMark: number };

export type WriteRequest = { token: number; writeId: string; key: string; value: string } & Retryable;
export type WriteResult =
  { outcome: "applied" | "duplicate"; version: number } | { outcome: "unclaimed" } | Fenced | Unrepeatable;

/** A key-value store guarded by the fencing tokens of one lease. A holder claims it, then reads, then writes. */
export class FencedResource extends DurableObject<Env> {
  readonly #writes = new IdempotencyLog<number>(this.ctx.storage, this.env);

  claim({ token }: { token: number }): { outcome: "claimed" } | Fenced {
    checkInteger("token", token, 1);
    const highWaterMark = this.#highWaterMark();
    if (token < highWaterMark) return { outcome: "fenced", highWaterMark };

    // Claim before reading: if only writes raised the high-water mark, the previous holder
    // could still write between the new holder's read and its first write.
    this.ctx.storage.kv.put("highWaterMark", token);
    return { outcome: "claimed" };
  }

  read({ key }: { key: string }): Entry {
    checkId("key", key);
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  write({ token, writeId, key, value, createdAt }: WriteRequest): WriteResult {
    checkInteger("token", token, 1);
    checkId("writeId", writeId);
    checkId("key", key);
    checkText("value", value, MAX_VALUE_BYTES);
    checkCreatedAt(createdAt);

    // Idempotency key: a retry would be applied twice. This check comes before the fence and ignores
    // the token, so a client that has since lost its lease still learns that its write was applied.
    const attempt = { id: writeId, args: [key, value], createdAt };
    const earlier = this.#writes.find(attempt);
    if (earlier) return earlier.outcome === "duplicate" ? { outcome: "duplicate", version: earlier.result } : earlier;

    // Fencing check: a holder that paused past its expiry would overwrite its successor's data.
    // An equal token passes, so one grant covers many writes.
    const highWaterMark = this.#highWaterMark();
    if (token < highWaterMark) return { outcome: "fenced", highWaterMark };
    if (token > highWaterMark) return { outcome: "unclaimed" };

    // No await between check and write: a newer holder could write in the gap, and then be overwritten.
    const version = this.read({ key }).version + 1;
    this.ctx.storage.transactionSync(() => {
      this.ctx.storage.kv.put<Entry>(`entry:${key}`, { value, version });
      this.#writes.record(attempt, version);
    });
    return { outcome: "applied", version };
  }

  // One fence for all keys: with one per key, a stale holder could write any key that its successor has not touched.
  #highWaterMark(): number {
    return this.ctx.storage.kv.get<number>("highWaterMark") ?? 0;
  }
}
