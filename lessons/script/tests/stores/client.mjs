// Runs one attempt of a model's client on Postgres.js and ioredis, one request at a time.

import { stripTypeScriptTypes } from "node:module";
import { compileFunction } from "node:vm";

import postgres from "postgres";

const NEVER = new Promise(() => {});
const CACHE_CALLS = ["get", "set", "del", "incr", "expire", "delIfEqual"];
/** A model gets a `bigint` and a sum as numbers. */
const TYPES = { number: { to: 20, from: [20, 1700], parse: Number, serialize: String } };

export const connect = (path, name) =>
  postgres({
    path,
    user: "test",
    database: "postgres",
    types: TYPES,
    prepare: false,
    fetch_types: false,
    onnotice() {},
    connection: { application_name: name },
  });

/** Evaluates a model's file, and returns what it declares. `objects` has its database and its cache. */
export function declarations(source, { sql, redis, crypto } = {}) {
  const found = { clients: {}, keys: {} };
  const scope = {
    crypto,
    database: (tables) => Object.assign(found, { tables }) && sql,
    cache: (keys = {}) => Object.assign(found, { keys }) && redis,
    clients(functions, { retry = true } = {}) {
      for (const [name, run] of Object.entries(functions)) found.clients[name] = { run, retry };
    },
    faults() {},
    rule() {},
  };
  const code = stripTypeScriptTypes(source).replaceAll(/^(import .*|export )/gm, "");
  compileFunction(code, Object.keys(scope))(...Object.values(scope));
  return found;
}

export class Client {
  /** The request that it is about to send, with the function that sends it. */
  next;
  /** The results since the last look. */
  results = [];
  hasEnded = false;
  #hasCrashed = false;
  #pool;

  constructor(name, source, { path, redis, crypto }) {
    this.#pool = connect(path, name);
    const sql = Object.assign(this.#tag(this.#pool), { begin: (body) => this.#transaction(body) });
    const command = (call) => [call, (...values) => this.#request(call, [], () => redis[call](...values))];
    const objects = { sql, redis: Object.fromEntries(CACHE_CALLS.map(command)), crypto };
    const { run, retry } = declarations(source, objects).clients[name];
    this.retry = retry;
    const attempt = () =>
      run().then(
        () => (this.hasEnded = true),
        () => (retry ? attempt() : (this.hasEnded = true)),
      );
    attempt();
  }

  /** Sends its next request, and returns what that is. */
  step() {
    const { send, ...request } = this.next;
    this.next = undefined;
    send();
    return request;
  }

  /** Stops the function where it is, without its `catch` and `finally` blocks. */
  stop() {
    this.#hasCrashed = true;
  }

  close() {
    return this.#pool.end({ timeout: 0 });
  }

  #turn(call, values = []) {
    return new Promise((send) => (this.next = { call, values, send }));
  }

  #tag(db) {
    return (parts, ...values) =>
      this.#request(/\w+/.exec(parts[0])[0].toUpperCase(), values, () => db(parts, ...values));
  }

  async #request(call, values, perform) {
    await this.#turn(call, values);
    const describe = (result) => (Array.isArray(result) ? { rows: [...result], count: result.count } : result);
    return this.#settle(perform(), describe, (error) => ({ error: error.code ?? "invalid" }));
  }

  async #settle(promise, ofValue, ofError) {
    const [{ status, value, reason }] = await Promise.allSettled([promise]);
    if (this.#hasCrashed) return NEVER;
    this.results.push(status === "fulfilled" ? ofValue(value) : ofError(reason));
    if (status === "rejected") throw reason;
    return value;
  }

  /** The driver sends `COMMIT` or `ROLLBACK` as soon as the body ends, so that is held up. */
  async #transaction(body) {
    await this.#turn("BEGIN");
    let end = "COMMIT";
    const gated = async (tx) => {
      this.results.push(null);
      try {
        return await body(this.#tag(tx));
      } catch (error) {
        end = "ROLLBACK";
        throw error;
      } finally {
        await this.#turn(end);
      }
    };
    return this.#settle(
      this.#pool.begin(gated),
      () => null,
      (error) => (end === "COMMIT" ? { error: error.code } : null),
    );
  }
}
