const DEFAULT_RETENTION_MS = 7 * 24 * 60 * 60 * 1000;
const PRUNE_BATCH = 100;
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS requests (
    id TEXT PRIMARY KEY, args TEXT NOT NULL, result TEXT NOT NULL, created_at INTEGER
  ) STRICT;
  CREATE INDEX IF NOT EXISTS requests_by_age ON requests (created_at)`;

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

export interface Deadline {
  /** The last time at which the request may take effect, in Unix milliseconds. */
  notAfterMs?: number;
}

export interface Attempt extends Retryable, Deadline {
  /** The idempotency key. */
  id: string;
  /** The arguments that a retry must repeat. */
  args: (string | number | { operation: string })[];
  /** The SHA-256 digest of `args` as JSON. It is stored in their place, so pass it if they can be large. */
  digest?: string;
}

/** `conflict`: the key was used with other arguments. `expired`: the request is too old to tell whether it ran. */
export type Unrepeatable = { outcome: "conflict" } | { outcome: "expired" };

/** The request is new, but arrived after its deadline. */
export type Timeout = { outcome: "timeout" };

type Lookup<Result> = { outcome: "duplicate"; result: Result } | Unrepeatable | Timeout;
type Row = { args: string; result: string };

/** Stores the result of each request under its idempotency key. */
export class IdempotencyLog<Result> {
  readonly #storage: DurableObjectStorage;
  readonly #env: Env;

  constructor(storage: DurableObjectStorage, env: Env) {
    this.#storage = storage;
    this.#env = env;
  }

  /** Returns undefined if the request is new and may run. */
  find({ id, args, digest, createdAt, notAfterMs }: Attempt): Lookup<Result> | undefined {
    const row = this.#load(id);
    if (row) {
      // Compare the arguments: otherwise a reused key would report success for a request that never ran.
      // A record can hold either the arguments or their digest.
      if (row.args !== JSON.stringify(args) && row.args !== digest) return { outcome: "conflict" };
      return { outcome: "duplicate", result: JSON.parse(row.result) };
    }
    // Pruning watermark: a late retry of a pruned request looks new, and would be applied twice.
    // The watermark only rises, so this check holds even if a clock jumps.
    if (createdAt !== undefined && createdAt <= this.#watermark()) return { outcome: "expired" };

    // Deadline: rejections are not recorded, so a late duplicate of a rejected request would take effect
    // after its client gave up. This check comes last, so a late retry still learns that it was applied.
    if (notAfterMs !== undefined && Date.now() > notAfterMs) return { outcome: "timeout" };
    return undefined;
  }

  /** Call this in the same transaction as the request's own writes. */
  record({ id, args, digest, createdAt }: Attempt, result: Result): void {
    // Create the table late: in a constructor, a read of a mistyped name would leave a database behind.
    this.#storage.sql.exec(SCHEMA);
    const row = [id, digest ?? JSON.stringify(args), JSON.stringify(result), createdAt ?? null];
    this.#storage.sql.exec("INSERT INTO requests VALUES (?, ?, ?, ?)", ...row);
  }

  /** Prunes old records, then returns the one for `id`. */
  #load(id: string): Row | undefined {
    const { sql } = this.#storage;
    const cutoff = Date.now() - retentionMs(this.#env);
    if (sql.exec("SELECT 1 FROM sqlite_master WHERE name = 'requests'").toArray().length === 0) return undefined;
    this.#prune(cutoff);
    return sql.exec<Row>("SELECT args, result FROM requests WHERE id = ?", id).toArray()[0];
  }

  #prune(cutoff: number): void {
    const expired = this.#storage.sql
      .exec<{ id: string; created_at: number }>(
        "SELECT id, created_at FROM requests WHERE created_at < ? ORDER BY created_at LIMIT ?",
        cutoff,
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
