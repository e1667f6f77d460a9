// Replaces randomness, the console and the network, so that a schedule runs the same way every time.

import { unsupportedApi } from "./unsupported.mjs";
import { describe } from "./values.mjs";

Object.assign(globalThis, {
  caches: unsupportedApi("the Cache API"),
  EventSource: unsupportedApi("EventSource"),
  fetch: unsupportedApi("fetch()"),
  WebSocket: unsupportedApi("WebSockets"),
  WebSocketPair: unsupportedApi("WebSockets"),
});
navigator.sendBeacon = unsupportedApi("sendBeacon()");

/**
 * The global variables before the learner's code first ran.
 *
 * @type {Set<string | symbol> | undefined}
 */
let builtIns;

/**
 * @param {import("./events.mjs").Events} events
 * @param {number} seed differs after each restart
 */
export function installGlobals(events, seed) {
  // Global variables are memory too. They must not survive a crash, or reach the next schedule.
  const names = Reflect.ownKeys(globalThis);
  builtIns ??= new Set(names);
  for (const name of names) if (!builtIns.has(name)) Reflect.deleteProperty(globalThis, name);

  installRandomness(seed);
  const log = (/** @type {unknown[]} */ ...values) => {
    if (events.isRecorded) events.log(values.map(describe).join(" "));
  };
  Object.assign(console, { debug: log, error: log, info: log, log, warn: log });
}

/** @param {number} seed */
function installRandomness(seed) {
  // Xorshift32. The multiplication spreads small seeds over all the bits.
  let state = Math.imul(seed, 0x9e3779b1);
  const random = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
  Math.random = random;
  crypto.randomUUID = () =>
    "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", () => Math.floor(random() * 16).toString(16));
  crypto.getRandomValues = (array) => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(bytes.map(() => random() * 256));
    return array;
  };
}
