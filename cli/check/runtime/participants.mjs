// The `ACCOUNT` binding. Its IDs are workerd's own, and its stubs send their calls through the scheduler.

import { injectedError } from "./exceptions.mjs";
import { rpcPromise, rpcResult, serialize } from "./rpc.mjs";
import { unsupported, unsupportedApi } from "./unsupported.mjs";

/** @import { Events } from "./events.mjs" */

/**
 * Account names by ID. An ID that was stored as a string has lost its name, and can outlive a crash.
 *
 * @type {Map<string, string>}
 */
const names = new Map();

/**
 * @param {Events} events
 * @param {DurableObjectNamespace} native any real namespace, which creates and validates the IDs
 */
export function accountNamespace(events, native) {
  return {
    newUniqueId: native.newUniqueId.bind(native),
    idFromString: native.idFromString.bind(native),
    jurisdiction: unsupportedApi("jurisdiction()"),

    /** @param {string} name */
    idFromName(name) {
      const id = native.idFromName(name);
      names.set(id.toString(), String(name));
      return id;
    },

    /**
     * @param {DurableObjectId} id
     * @param {DurableObjectNamespaceGetDurableObjectOptions} [options]
     */
    get(id, options) {
      const { name } = native.get(id, options);
      const account =
        names.get(id.toString()) ?? unsupported("a Durable Object without a name", "Use getByName(account).");
      return createStub(events, account, { name, id });
    },

    /**
     * @param {string} name
     * @param {DurableObjectNamespaceGetDurableObjectOptions} [options]
     */
    getByName(name, options) {
      return this.get(this.idFromName(name), options);
    },
  };
}

/**
 * @param {Events} events
 * @param {string} account
 * @param {{ name?: string, id: DurableObjectId }} properties
 */
function createStub(events, account, properties) {
  let isBroken = false;

  /**
   * @param {string} method
   * @param {unknown} argument
   */
  async function call(method, argument) {
    if (method === "fetch" || method === "connect") unsupported(`${method}() on a stub`, "Call an RPC method.");
    const json = await serialize(events, argument);
    // A broken stub fails after a delay, so that retrying on it is reported as a stuck transaction.
    if (isBroken) await new Promise((resolve) => events.setInternalTimer(() => resolve(null), 10_000));
    const response = isBroken ? null : await events.call(account, { method, argument: json });
    if (response === null) {
      if (isBroken) events.log(`Cannot call ${method}: the stub for account ${account} is broken.`);
      isBroken = true;
      throw injectedError("Network connection lost.", { retryable: true });
    }
    if ("threw" in response) throw injectedError(response.threw, { remote: true });
    return rpcResult(response.returned);
  }

  return new Proxy(properties, {
    get: (target, key) =>
      typeof key === "symbol" || key === "then" || key === "toJSON" || key in target
        ? Reflect.get(target, key)
        : (/** @type {unknown} */ argument) => rpcPromise(call(key, argument)),
  });
}
