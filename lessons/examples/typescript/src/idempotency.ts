import type { Env } from "./env";

const DEFAULT_RETENTION_MS = 7 * 24 * 60 * 60 * 1000;
const PRUNE_BATCH = 100;

/** How long a client can keep retrying a request and still learn its result. */
export function retentionMs(env: Env): number {
  const ms = Number(env.RETENTION_MS ?? DEFAULT_RETENTION_MS);
  if (Number.isSafeInteger(ms) && ms > 0) return ms;
  throw new Error(`RETENTION_MS must be a positive integer, but is "${env.RETENTION_MS}".`);
}

export interface Retryable {
  /** When the client first sent the request, in Unix milliseconds. Without it, the record is never pruned. */
  createdAt?: number;
}

export interface Attempt extends Retryable {
  /** The idempotency key. */
  id: string;
  /** The arguments that a retry must repeat. */
  args: (string | number)[];
}

/** `conflict`: the key was used with other arguments. `expired`: the request is too old to tell whether it ran. */
export type Unrepeatable = { outcome: "conflict" } | { outcome: "expired" };

/** Stores the result of each request under its idempotency key. */
export class IdempotencyLog<Result> {
  readonly #storage: DurableObjectStorage;
  readonly #retentionMs: number;

  constructor(storage: DurableObjectStorage, env: Env) {
    this.#storage = storage;
    this.#retentionMs = retentionMs(env);
    storage.sql.exec(`
      CREATE TABLE IF NOT EXISTS requests (
        id TEXT PRIMARY KEY, args TEXT NOT NULL, result TEXT NOT NULL, created_at INTEGER
      ) STRICT;
      CREATE INDEX IF NOT EXISTS requests_by_age ON requests (created_at)`);
  }

  /** Returns undefined if the request is new. */
  find({ id, args, createdAt }: Attempt): { outcome: "duplicate"; result: Result } | Unrepeatable | undefined {
    this.#prune();
    const [row] = this.#storage.sql
      .exec<{ args: string; result: string }>("SELECT args, result FROM requests WHERE id = ?", id)
      .toArray();
    if (row) {
      // Compare the arguments: otherwise a reused key would report success for a request that never ran.
      if (row.args !== JSON.stringify(args)) return { outcome: "conflict" };
      return { outcome: "duplicate", result: JSON.parse(row.result) };
    }
    // Pruning watermark: a late retry of a pruned request looks new, and would be applied twice.
    // The watermark only rises, so this check holds even if a clock jumps.
    if (createdAt !== undefined && createdAt <= this.#watermark()) return { outcome: "expired" };
    return undefined;
  }

  /** Call this in the same transaction as the request's own writes. */
  record({ id, args, createdAt }: Attempt, result: Result): void {
    const row = [id, JSON.stringify(args), JSON.stringify(result), createdAt ?? null];
    this.#storage.sql.exec("INSERT INTO requests VALUES (?, ?, ?, ?)", ...row);
  }

  #prune(): void {
    const expired = this.#storage.sql
      .exec<{ id: string; created_at: number }>(
        "SELECT id, created_at FROM requests WHERE created_at < ? ORDER BY created_at LIMIT ?",
        Date.now() - this.#retentionMs,
        PRUNE_BATCH,
      )
      .toArray();
    const newest = expired.at(-1);
    if (!newest) return;
    this.#storage.kv.put("watermark", Math.max(this.#watermark(), newest.created_at));
    for (const { id } of expired) this.#storage.sql.exec("DELETE FROM requests WHERE id = ?", id);
  }

  #watermark(): number {
    return this.#storage.kv.get<number>("watermark") ?? 0;
  }
}
