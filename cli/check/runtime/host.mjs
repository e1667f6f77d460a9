// The real Durable Object. The learner's class shares its `ctx`, so storage and crashes are workerd's own.

import { DurableObject } from "cloudflare:workers";

import { EPOCH } from "./globals.mjs";
import { callNative, Instance } from "./instance.mjs";
import { readTables } from "./tables.mjs";

export class Host extends DurableObject {
  #instance = new Instance(this.ctx);

  /**
   * Returns a `Turn` as JSON. The output gate holds it until the turn's writes have committed.
   *
   * @param {import("../messages.js").TurnCommand} command
   */
  async turn({ input, clock, is_recorded: isRecorded }) {
    const { events } = this.#instance;
    events.now = EPOCH + clock;
    events.isRecorded = isRecorded;
    this.#instance.deliver(input);
    return JSON.stringify({ ...(await events.endTurn()), ...(await this.#readStorage(isRecorded)) });
  }

  /**
   * Returns the `Turn` for an input during which the previous instance was reset.
   *
   * @param {string} reason
   * @param {boolean} isRecorded
   */
  async describeAbort(reason, isRecorded) {
    return JSON.stringify({ outputs: [{ type: "aborted", reason }], ...(await this.#readStorage(isRecorded)) });
  }

  crash() {
    this.ctx.abort("Injected crash");
  }

  async reset() {
    this.#instance = new Instance(this.ctx);
    await this.ctx.storage.deleteAlarm();
    await this.ctx.storage.deleteAll();
  }

  /** `setAlarm` requires a handler, but only the scheduler fires alarms. */
  alarm() {}

  /** @param {boolean} isRecorded */
  async #readStorage(isRecorded) {
    const time = await callNative(this.ctx.storage, "getAlarm");
    const alarm = time === null ? null : time - EPOCH;
    return { alarm, tables: isRecorded ? readTables(this.ctx.storage, alarm) : null };
  }
}
