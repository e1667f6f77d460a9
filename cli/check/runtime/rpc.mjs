// What Workers RPC does to the values and promises that cross it.

import { RpcStub } from "cloudflare:workers";

import { toJson } from "./values.mjs";

const { isProxy } = process.getBuiltinModule("node:util/types");
/** Also ends the recursion on a cycle. */
const MAX_PLAIN_DEPTH = 4;

/**
 * Whether RPC is certain to copy a value unchanged.
 *
 * @param {unknown} value
 * @returns {boolean}
 */
function isPlain(value, depth = 0) {
  if (typeof value !== "object" || value === null) return typeof value !== "function" && typeof value !== "symbol";
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false;
  if (depth === MAX_PLAIN_DEPTH || isProxy(value)) return false;
  return Object.values(value).every((field) => isPlain(field, depth + 1));
}

/**
 * Returns, as JSON, what the other side of an RPC call would receive. Rejects if workerd cannot serialize it.
 *
 * @param {import("./events.mjs").Events} events
 * @param {unknown} value
 * @returns {Promise<unknown>}
 */
export async function serialize(events, value) {
  if (isPlain(value)) return toJson(value);
  using receiver = new RpcStub((/** @type {any} */ received) => JSON.stringify(toJson(received)));
  return JSON.parse(await events.withinTurn(receiver(value)));
}

/**
 * An object that RPC returns is disposable.
 *
 * @param {unknown} value
 */
export function rpcResult(value) {
  if (typeof value !== "object" || value === null) return value;
  return Object.defineProperty(value, Symbol.dispose, { value() {}, writable: true, configurable: true });
}

/**
 * Imitates `RpcPromise`: a disposable thenable whose properties are promises for the result's properties.
 * A real one would keep a call open in workerd, which could resume an instance after its schedule has ended.
 *
 * @param {Promise<any>} promise
 * @returns {unknown}
 */
export function rpcPromise(promise) {
  return new Proxy(() => {}, {
    has: (_, key) => key in promise,
    get(_, key) {
      if (key === Symbol.dispose) return () => {};
      if (typeof key === "symbol") return undefined;
      if (key in promise) return Reflect.get(promise, key).bind(promise);
      return rpcPromise(promise.then((result) => result[key]));
    },
  });
}
