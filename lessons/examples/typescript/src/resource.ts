import { retryable } from "cloudflare:durable-objects";
import { DurableObject } from "cloudflare:workers";

import { sha256 } from "./digest";
import { InvalidInput } from "./errors";
import {
  type Attempt,
  type Deadline,
  IdempotencyLog,
  type Retryable,
  type Timeout,
  type Unrepeatable,
} from "./idempotency";
import { checkId, checkInteger, checkText, checkTime, rejectUnknown } from "./validate";

const MAX_VALUE_BYTES = 8192;

/** `version` counts the writes to a key. */
export type Entry = { value: string | null; version: number };
type Fenced = { outcome: "fenced"; highWaterMark: number };

export interface WriteRequest extends Retryable, Deadline {
  token: number;
  writeId: string;
  key: string;
  value: string;
  /** What the write does, such as `refund 20`. A retry repeats this instead of `value` and `ifVersion`. */
  operation?: string;
  /** Applies the write only if the key has this version. */
  ifVersion?: number;
}
export type WriteResult =
  | { outcome: "applied" | "duplicate" | "changed"; version: number }
  | { outcome: "unclaimed" }
  | Fenced
  | Unrepeatable
  | Timeout;

/** A key-value store guarded by the fencing tokens of one lease. A holder claims it, then reads, then writes. */
export class FencedResource extends DurableObject<Env> {
  static {
    // These methods are idempotent, so the runtime may run them again after a dropped connection.
    retryable(this.prototype.claim, this.prototype.read, this.prototype.write);
  }

  readonly #writes = new IdempotencyLog<number>(this.ctx.storage, this.env);

  claim({ token, ...unknown }: { token: number }): { outcome: "claimed" } | Fenced {
    rejectUnknown(unknown);
    checkInteger("token", token, 1);
    const highWaterMark = this.#highWaterMark();
    if (token < highWaterMark) return { outcome: "fenced", highWaterMark };

    // Claim before reading: if only writes raised the high-water mark, the previous holder
    // could still write between the new holder's read and its first write.
    this.ctx.storage.kv.put("highWaterMark", token);
    return { outcome: "claimed" };
  }

  read({ key, ...unknown }: { key: string }): Entry {
    rejectUnknown(unknown);
    checkId("key", key);
    return this.ctx.storage.kv.get<Entry>(`entry:${key}`) ?? { value: null, version: 0 };
  }

  async write(request: WriteRequest): Promise<WriteResult> {
    const { token, writeId, key, value, operation, ifVersion, createdAt, notAfterMs, ...unknown } = request;
    rejectUnknown(unknown);
    checkInteger("token", token, 1);
    checkId("writeId", writeId);
    checkId("key", key);
    checkText("value", value, MAX_VALUE_BYTES);
    if (operation !== undefined) checkText("operation", operation, MAX_VALUE_BYTES);
    if (operation === "") throw new InvalidInput("operation must not be empty.");
    if (ifVersion !== undefined) checkInteger("ifVersion", ifVersion, 0);
    checkTime("createdAt", createdAt);
    checkTime("notAfterMs", notAfterMs);

    // Hash before reading storage: only awaits on storage are guaranteed to keep other requests out.
    // Everything after these awaits is synchronous.
    const hash = async (args: Attempt["args"]): Promise<Attempt> => {
      return { id: writeId, args, digest: await sha256(JSON.stringify(args)), createdAt, notAfterMs };
    };
    const byValue = await hash(ifVersion === undefined ? [key, value] : [key, value, ifVersion]);

    // Compare the operation: a job that runs again reads a newer value, and computes another one from it.
    // Its write would get `conflict`, which the job cannot tell from a key that was reused by mistake.
    const attempt = operation === undefined ? byValue : await hash([key, { operation }]);
    return this.#write(request, attempt, byValue);
  }

  #write({ token, key, value, ifVersion }: WriteRequest, attempt: Attempt, byValue: Attempt): WriteResult {
    // Idempotency key: a retry would be applied twice. This check comes before the fence and ignores
    // the token, so a client that has since lost its lease still learns that its write was applied.
    const earlier = this.#writes.find(attempt);
    if (earlier) return earlier.outcome === "duplicate" ? { outcome: "duplicate", version: earlier.result } : earlier;

    // Fencing check: a holder that paused past its expiry would overwrite its successor's data.
    // An equal token passes, so one grant covers many writes.
    const highWaterMark = this.#highWaterMark();
    if (token < highWaterMark) return { outcome: "fenced", highWaterMark };

    // Remember an unclaimed write: after the claim, its late duplicate would pass the fence and overwrite
    // a newer value. From now on, it applies only while the key has the version that it has now.
    const current = this.read({ key }).version;
    const unclaimed = this.#unclaimed(byValue, token);
    const rejection = this.#writes.find(unclaimed);
    if (rejection && rejection.outcome !== "duplicate") return rejection;
    if (token > highWaterMark) {
      if (!rejection) this.#writes.record(unclaimed, current);
      return { outcome: "unclaimed" };
    }

    // Conditional write: writes with the same token all pass the fence, so a late one would replace a newer one.
    const expected = ifVersion ?? rejection?.result ?? current;
    if (expected !== current) return { outcome: "changed", version: current };

    // No await between check and write: a newer holder could write in the gap, and then be overwritten.
    const version = current + 1;
    this.ctx.storage.transactionSync(() => {
      this.ctx.storage.kv.put<Entry>(`entry:${key}`, { value, version });
      this.#writes.record(attempt, version);
    });
    return { outcome: "applied", version };
  }

  // One record per value: a rejected write has not used up its key, so the client may send a recomputed value.
  #unclaimed(byValue: Attempt, token: number): Attempt {
    // A stored record's ID may lack the digest.
    const plain = { ...byValue, id: `${byValue.id}:unclaimed:${token}` };
    if (this.#writes.find(plain)?.outcome === "duplicate") return plain;
    return { ...plain, id: `${plain.id}:${byValue.digest}` };
  }

  // One fence for all keys: with one per key, a stale holder could write any key that its successor has not touched.
  #highWaterMark(): number {
    return this.ctx.storage.kv.get<number>("highWaterMark") ?? 0;
  }
}
