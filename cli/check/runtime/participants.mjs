// The `ACCOUNT` binding. Its stubs send their calls through the scheduler.

/** @import { Events } from "./events.mjs" */

/** @param {Events} events */
export function accountNamespace(events) {
  return {
    idFromName: (/** @type {string} */ name) => ({ name, toString: () => name }),
    get: (/** @type {{ name: string }} */ id) => createStub(events, String(id.name)),
    getByName: (/** @type {string} */ name) => createStub(events, String(name)),
  };
}

/**
 * @param {Events} events
 * @param {string} account
 */
function createStub(events, account) {
  let isBroken = false;

  /**
   * @param {string} method
   * @param {unknown} argument
   */
  async function call(method, argument) {
    // A broken stub fails after a delay, so that retrying on it is reported as a stuck transaction.
    if (isBroken) await new Promise((resolve) => events.setInternalTimer(() => resolve(null), 10_000));
    const response = isBroken ? null : await events.call(account, method, argument);
    if (response === null) {
      if (isBroken) events.log(`Cannot call ${method}: the stub for account ${account} is broken.`);
      isBroken = true;
      throw Object.assign(new Error("Network connection lost."), { retryable: true });
    }
    if ("threw" in response) throw new Error(response.threw);
    return response.returned;
  }

  return new Proxy(
    { name: account },
    {
      get: (target, key) =>
        typeof key === "symbol" || key === "then" || key === "toJSON" || key in target
          ? Reflect.get(target, key)
          : call.bind(null, key),
    },
  );
}
