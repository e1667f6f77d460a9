// A clock for the Durable Objects that moves only when a test advances it.

import { HOUR, server } from "./support.mjs";

export const clock = {
  // A day ahead of the real clock, so that the runtime fires no alarms.
  now: Date.now() + 24 * HOUR,

  /** Moves the clock, then runs the due alarms of the transactions in `txnIds`. */
  async advance(ms, ...txnIds) {
    this.now += ms;
    await server.control("shards/0", "setClock", this.now);
    for (const txnId of txnIds) await server.control(`transactions/${txnId}`, "runDueAlarm");
  },
};
