// Generated from the table of calls.

declare module "fencepost" {
  /** What a request throws. Its `code` is `timeout` if the outcome is unknown, or else says why it was rejected. */
  export interface RequestError extends Error {
    readonly code: string;
  }

  export interface AcquireOptions {
    /** If false, the call throws when the lease is taken or the request times out. */
    wait?: boolean;
    /** Renews the lease after each third of its TTL, until its release or the function's next run. */
    watchdog?: boolean;
    /** An idempotency key. */
    key?: string;
    /** How long no client is granted the lease after it has expired. */
    lockDelayMs?: number;
  }

  export interface Fence {
    /** Throws, and changes nothing, if the store has seen a higher fencing token. A row also needs a claim. */
    token?: number;
    /** The lease that granted the token, if the model has several. */
    lease?: Lease;
  }

  export interface ClaimOptions {
    lease?: Lease;
    /** The number of storage losses that the client knows of. */
    afterLoss?: number;
  }

  /** What each column must be, or how it must compare. */
  export type Where<Columns> = {
    [Name in keyof Columns]?: Columns[Name] | Partial<Record<"not" | "lt" | "lte" | "gt" | "gte", Columns[Name]>>;
  };

  export interface WriteOptions extends Fence {
    /** Throws `changed` unless the key still has this version. */
    version?: number;
    /** An idempotency key. */
    key?: string;
    /** What a retry with that key has to repeat, in place of the value. */
    operation?: string;
    /** The write's sequence number within its grant. */
    seq?: number;
  }

  export interface CounterOptions {
    /** An idempotency key. */
    key?: string;
    /** The epoch of the client's shard map. */
    epoch?: number;
    /** The client's sequence number. */
    seq?: number;
  }

  export interface Draft {
    readonly status: "requires_confirmation" | "processing" | "succeeded";
  }

  /** What a rule can read of a provider. Any other field counts the calls of that action. */
  export interface Totals extends Readonly<Record<string, number>> {
    /** How many charges it has made. */
    readonly charges: number;
    /** Their sum, in dollars. */
    readonly charged: number;
  }

  /** What a rule can read of an account. */
  export interface Funds {
    readonly balance: number;
    /** The sum of the debits that it has promised. */
    readonly reserved: number;
    /** The rest of the balance. */
    readonly available: number;
    /** In how many transactions it has voted yes, and awaits the decision. */
    readonly inDoubt: number;
  }

  /** What `${…}` can pass to a statement. A timestamp is one that a statement has returned. */
  export type Parameter = string | number | boolean | null | Date;

  /** A `bigint`, such as a count, is a number here. */
  export interface Rows extends ReadonlyArray<Record<string, any>> {
    readonly count: number;
  }

  /** Runs one statement in its transaction. */
  export type Transaction = (strings: TemplateStringsArray, ...values: Parameter[]) => Promise<Rows>;

  /** What a rule can read of a database. */
  export interface Queries {
    /** The one value that a `SELECT` finds among the committed rows, or `null` if it finds no row. */
    value(query: TemplateStringsArray): any;
  }

  export type SetFlag = "EX" | "PX" | "NX" | number;

  /** What a rule can read of a cache. */
  export interface Keys {
    /** A key's value, or `null` if it is missing. */
    value(key: string): string | null;
    /** Whether a key exists, and will expire. */
    hasTtl(key: string): boolean;
  }

  export interface RuleOptions {
    /** The rule applies only while this is true. */
    when?: () => boolean;
    /** The rule is checked only once every client has ended or is idle. */
    atEnd?: boolean;
  }

  /** A model that names none gets pause, lost-message, crash, key-expiry, slow-payment, eviction. */
  export type Fault = "pause" | "lost-message" | "crash" | "key-expiry" | "slow-payment" | "lost-lock" | "duplicate" | "outage" | "eviction";

  export interface Lease {
    /** Waits for the lease, and returns its fencing token. */
    acquire(ttlMs: number, options?: AcquireOptions): Promise<number>;
    /** Extends the lease, and returns its token. Throws `lost` if it has ended. */
    renew(token: number, ttlMs: number): Promise<number>;
    /** Ends the lease. Returns false if it had already ended. */
    release(token: number): Promise<boolean>;
  }

  /** A lock with a TTL and a fencing token, which can be renewed. */
  export function lease(): Lease;

  export interface LockServer {
    /** Waits for the lock, by repeating `SET key value NX PX ttl`. */
    lock(ttlMs: number, options?: { wait?: boolean; value?: string }): Promise<void>;
    /** Deletes the lock, and returns true, if it still has this client's value. */
    unlock(options?: { value?: string }): Promise<boolean>;
  }

  /** A lock with a TTL and no token, as in Redis. */
  export function lockServer(): LockServer;

  export interface Row<Columns> {
    /** `SELECT * FROM t WHERE id = …`. Throws `not_found`. */
    read(options?: Fence): Promise<Columns>;
    /** Like `read`, but a missing row is `null`. */
    find(options?: Fence): Promise<Columns | null>;
    /** `UPDATE t SET a = …, b = … RETURNING *`. Throws `unmatched` or `not_found`. */
    write(values: Partial<Columns>, options?: Fence & { where?: Where<Columns> }): Promise<Columns>;
    /** `UPDATE t SET a = a + … RETURNING *`. Throws as `write` does. */
    add(amounts: Partial<Columns>, options?: Fence & { where?: Where<Columns> }): Promise<Columns>;
    /** `INSERT INTO t … RETURNING *`, with the declared values as defaults. Throws `exists`. */
    insert(values: Partial<Columns>, options?: Fence): Promise<Columns>;
    /** `DELETE FROM t WHERE id = …`. Throws as `write` does. */
    delete(options?: Fence & { where?: Where<Columns> }): Promise<void>;
    /** `UPDATE t SET token = … WHERE id = … AND token <= …`. Throws `fenced`. */
    claim(token: number, options?: ClaimOptions): Promise<void>;
  }

  /** One row of a database. Each call is one atomic statement. */
  export function row<Columns extends Record<string, unknown>>(columns: Columns, options?: { exists?: boolean }): Row<Columns> & Readonly<Columns> & { readonly exists: boolean };

  export interface Resource<Key> {
    /** Reads one key with its version, as etcd's `get` does. */
    read(name: Key, options?: Fence): Promise<{ value: number; version: number }>;
    /** Writes one key, as etcd's `put` does. */
    write(name: Key, value: number, options?: WriteOptions): Promise<void>;
    /** Fences off every lower token, for all keys. Throws `fenced`. */
    claim(token: number, options?: ClaimOptions): Promise<void>;
  }

  /** A store of numbers by key, each with a version for compare-and-swap. */
  export function resource<Key extends string>(values: Record<Key, number>, options?: { fenced?: boolean }): Resource<Key> & Readonly<Record<Key | "revision", number>>;

  export interface Counter<Key> {
    /** Adds atomically, as `HINCRBY` does. */
    add(name: Key, amount: number, options?: CounterOptions): Promise<void>;
    /** Overwrites a value, as `HSET` does. */
    set(name: Key, value: number, options?: CounterOptions): Promise<void>;
  }

  /** Numbers by key, which a request adds to without reading them. */
  export function counter<Key extends string>(values: Record<Key, number>): Counter<Key> & Readonly<Record<Key, number>>;

  export interface Provider {
    /** Charges a card. A key lasts for a day. */
    charge(amount: number, options?: { key?: string }): Promise<void>;
    /** Performs any other effect, such as an email. */
    call(action: string, options?: { key?: string; amount?: number }): Promise<void>;
    /** Looks up how often an effect has happened. */
    count(action?: string): Promise<number>;
    /** Creates a draft payment, like a PaymentIntent, and returns its ID. */
    create(amount?: number, options?: { action?: string }): Promise<number>;
    /** Looks up a draft's status. */
    retrieve(id: number): Promise<Draft>;
    /** Charges a draft, or leaves it `processing`. A second one throws `duplicate` or `in_progress`. */
    confirm(id: number): Promise<Draft>;
  }

  /** A third party's API, which takes no fencing tokens. */
  export function provider(): Provider & Totals;

  export interface Account {
    /** Promises to add the amount. A no vote throws its reason, such as `insufficient_funds`. */
    prepare(id: string, amount: number): Promise<void>;
    /** Keeps the promise, once. Returns false if there is none. */
    commit(id: string): Promise<boolean>;
    /** Cancels the promise for good. Returns false after a commit. */
    abort(id: string): Promise<boolean>;
  }

  /** A participant in a two-phase commit that your function coordinates. */
  export function account(balance: number): Account & Funds;

  export interface Database {
    /** Runs one statement, and returns its rows. Their `count` is how many it has found or changed. */
    (strings: TemplateStringsArray, ...values: Parameter[]): Promise<Rows>;
    /** Runs `body` in a transaction, which commits if `body` returns, and rolls back if it throws. */
    begin<Result>(body: (tx: Transaction) => Result): Promise<Awaited<Result>>;
  }

  /** PostgreSQL at `READ COMMITTED`, through the calls of Postgres.js. */
  export function database(tables: string): Database & Queries;

  export interface Cache {
    /** `GET`. Returns `null` if the key is missing. */
    get(key: string): Promise<string | null>;
    /** `SET`, with `"EX", seconds` or `"PX", ms`, and `"NX"`, which returns `null` if the key exists. */
    set(key: string, value: string | number, ...flags: SetFlag[]): Promise<"OK" | null>;
    /** `DEL`. Returns 1 if the key existed, and otherwise 0. */
    del(key: string): Promise<number>;
    /** `INCR`. A missing key counts as 0, and gets no TTL. */
    incr(key: string): Promise<number>;
    /** `EXPIRE`. Returns 0 if the key is missing or, with `"NX"`, already has a TTL. */
    expire(key: string, seconds: number, flag?: "NX"): Promise<number>;
    /** Like `del`, but only if the key has this value. In Redis, that takes a Lua script. */
    delIfEqual(key: string, value: string | number): Promise<number>;
  }

  /** Redis, through the calls of ioredis. Its keys can expire or be evicted. */
  export function cache(values?: Record<string, string | number>): Cache & Keys;

  /** Declares clients. After an uncaught error or a crash, each runs again, unless `retry` is false. */
  export function clients(functions: Record<string, () => unknown>, options?: { retry?: boolean }): void;

  /** States what must be true of the stored values. */
  export function rule(title: string, holds: () => boolean, options?: RuleOptions): void;

  /** Names the faults that the search injects, in place of the usual ones. */
  export function faults(kinds: Fault[]): void;

  /** Works for this long, while the client's locks run down. */
  export function sleep(ms: number): Promise<void>;

  /** States what must be true of the values that a client has seen. */
  export function assert(condition: unknown, title: string): asserts condition;

  /** 1000 milliseconds. */
  export const SECONDS: number;

  /** 60000 milliseconds. */
  export const MINUTES: number;

  /** 3600000 milliseconds. */
  export const HOURS: number;

  /** 86400000 milliseconds. */
  export const DAYS: number;
}
