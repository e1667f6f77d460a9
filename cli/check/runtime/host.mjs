// The real Durable Object. The learner's class shares its `ctx`, so storage and crashes are workerd's own.

import { DurableObject } from "cloudflare:workers";

import { clock, EPOCH } from "./clock.mjs";
import { Instance } from "./instance.mjs";
import { storedAlarm } from "./state.mjs";
import { readTables } from "./tables.mjs";
import { takeStopReason } from "./unsupported.mjs";

/** @import { Output } from "../messages.js" */

/**
 * The events of the latest turn. They outlive a Durable Object that resets itself.
 *
 * @type {import("./events.mjs").Events | undefined}
 */
let latest;

/**
 * A reason to stop replaces the outputs, so that nothing that an unsupported feature caused is judged.
 *
 * @param {Output[]} outputs
 * @returns {Output[]}
 */
function unlessStopped(outputs) {
  const reason = takeStopReason();
  return reason === null ? outputs : [{ type: "invalid", reason }];
}

export class Host extends DurableObject {
  #instance = this.#createInstance();

  /**
   * Returns a `Turn` as JSON. The output gate holds it until the turn's writes have committed.
   *
   * @param {import("../messages.js").TurnCommand} command
   */
  async turn({ input, clock: elapsed, is_recorded: isRecorded }) {
    const { events } = this.#instance;
    latest = events;
    clock.now = EPOCH + elapsed;
    events.isRecorded = isRecorded;
    this.#instance.deliver(input);
    const { outputs, gate } = await events.endTurn();
    const stored = await this.#readStorage(isRecorded);
    if (stored.alarm !== null) this.#instance.requireAlarmHandler();
    return JSON.stringify({ outputs: unlessStopped(outputs), gate, ...stored });
  }

  /**
   * Returns the `Turn` for an input during which the previous instance was reset.
   *
   * @param {string} reason
   * @param {boolean} isRecorded
   */
  async describeAbort(reason, isRecorded) {
    const outputs = unlessStopped([...(latest?.takeNotes() ?? []), { type: "aborted", reason }]);
    return JSON.stringify({ outputs, ...(await this.#readStorage(isRecorded)) });
  }

  crash() {
    this.ctx.abort("Injected crash");
  }

  /** An idle instance has nothing in progress, so dropping it is enough. */
  hibernate() {
    this.#instance = this.#createInstance();
  }

  async reset() {
    this.#instance = this.#createInstance();
    await this.ctx.storage.deleteAlarm();
    await this.ctx.storage.deleteAll();
  }

  /** `setAlarm` requires a handler, but only the scheduler fires alarms. */
  alarm() {}

  #createInstance() {
    return new Instance(this.ctx, Reflect.get(this.env, "HOST"));
  }

  /** @param {boolean} isRecorded */
  async #readStorage(isRecorded) {
    const time = await storedAlarm(this.ctx.storage);
    const alarm = time === null ? null : time - EPOCH;
    return { alarm, tables: isRecorded ? readTables(this.ctx.storage, alarm) : null };
  }
}
