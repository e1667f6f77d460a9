// Generated from the table of calls.

declare module "fencepost" {
  /** What a column can hold. */
  export type Column = number | string | boolean | null;

  /** What a request throws. Its `code` is `timeout` if the outcome is unknown, or else says why it was rejected. */
  export interface RequestError extends Error {
    readonly code: string;
  }

  export interface UpdateOptions<Columns> {
    /** Throws, and changes nothing, unless the row has these values. */
    where?: Partial<Columns>;
    /** Throws, and changes nothing, unless this fencing token has the row's claim. */
    token?: number;
    /** An idempotency key. */
    key?: string;
  }

  export interface Draft {
    readonly status: "requires_confirmation" | "processing" | "succeeded";
  }

  export interface RuleOptions {
    /** The rule applies only while this is true. */
    when?: () => boolean;
    /** The rule is checked only once every client has ended or is idle. */
    atEnd?: boolean;
  }

  export interface Lease {
    /** Waits for the lease, and returns its fencing token. A watchdog renews it until its release. */
    acquire(ttlMs: number, options?: { watchdog?: boolean }): Promise<number>;
    /** Extends the lease. Throws if it has been lost. */
    renew(token: number, ttlMs: number): Promise<void>;
    /** Ends the lease, if the token is still current. */
    release(token: number): Promise<void>;
  }

  /** A lock with a TTL and a fencing token, which can be renewed. */
  export function lease(): Lease;

  export interface LockServer {
    /** Waits for the lock, by repeating `SET key value NX PX ttl`. */
    lock(ttlMs: number): Promise<void>;
    /** Deletes the lock, if it still has this client's value. */
    unlock(): Promise<void>;
  }

  /** A lock with a TTL and no token, as in Redis. */
  export function lockServer(): LockServer;

  export interface Row<Columns> {
    /** `SELECT * FROM t WHERE id = …` */
    read(options?: { token?: number }): Promise<Columns>;
    /** `UPDATE t SET a = …, b = …` */
    write(values: Partial<Columns>, options?: UpdateOptions<Columns>): Promise<void>;
    /** `UPDATE t SET a = a + …` */
    add(amounts: Partial<Columns>, options?: UpdateOptions<Columns>): Promise<void>;
    /** `INSERT INTO t …`. Throws if the row exists. */
    insert(values: Columns): Promise<void>;
    /** `DELETE FROM t WHERE id = …` */
    delete(options?: UpdateOptions<Columns>): Promise<void>;
    /** `UPDATE t SET token = … WHERE id = … AND token <= …` */
    claim(token: number): Promise<void>;
  }

  /** One row of a database. Each call is one atomic statement. */
  export function row<Columns extends Record<string, Column>>(columns: Columns): Row<Columns> & Readonly<Columns>;

  export interface Counter {
    /** Adds atomically, as `INCRBY` does. */
    add(amount: number, options?: { key?: string }): Promise<number>;
  }

  /** A number that is only ever added to. */
  export function counter(value?: number): Counter & { readonly value: number };

  export interface Provider {
    /** Charges a card. A key lasts for a day. */
    charge(amount: number, options?: { key?: string }): Promise<void>;
    /** Performs any other effect, such as an email. */
    call(action: string, options?: { key?: string }): Promise<void>;
    /** Looks up how often an effect has happened. */
    count(action?: string): Promise<number>;
    /** Creates a draft payment, and returns its ID. */
    create(amount: number): Promise<number>;
    /** Looks up a draft's status. */
    retrieve(id: number): Promise<Draft>;
    /** Charges a draft. Throws on a second confirmation. */
    confirm(id: number): Promise<Draft>;
  }

  /** A third party's API, which takes no fencing tokens. */
  export function provider(): Provider & Readonly<Record<string, number>>;

  /** Declares clients. After an uncaught error or a crash, each runs again, unless `retry` is false. */
  export function clients(functions: Record<string, () => unknown>, options?: { retry?: boolean }): void;

  /** States what must be true of the stored values. */
  export function rule(title: string, holds: () => boolean, options?: RuleOptions): void;

  /** Works for this long, while the client's locks run down. */
  export function sleep(ms: number): Promise<void>;

  /** States what must be true of the values that a client has seen. */
  export function assert(condition: unknown, message: string): asserts condition;

  /** 1000 milliseconds. */
  export const SECONDS: number;

  /** 60000 milliseconds. */
  export const MINUTES: number;

  /** 3600000 milliseconds. */
  export const HOURS: number;

  /** 86400000 milliseconds. */
  export const DAYS: number;
}
