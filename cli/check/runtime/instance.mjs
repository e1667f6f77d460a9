// One instance of the learner's class, from its constructor to its crash.

import { DurableObject } from "cloudflare:workers";

import { Events } from "./events.mjs";
import { observeRejections } from "./exceptions.mjs";
import { installGlobals } from "./globals.mjs";
import { installModules } from "./imports.mjs";
import { className, load } from "./learner.js";
import { accountNamespace } from "./participants.mjs";
import { serialize } from "./rpc.mjs";
import { interceptState, storedAlarm } from "./state.mjs";
import { installTimers } from "./timers.mjs";
import { stopCheck } from "./unsupported.mjs";
import { describe } from "./values.mjs";

/** @import { Input, Request, Response } from "../messages.js" */

const MAX_ALARM_RETRIES = 6;

export class Instance {
  events = new Events();
  #ctx;
  #namespace;
  /** @type {Record<string, (argument?: unknown) => unknown>} */
  #object = {};
  /** @type {number | null} the time of the alarm whose handler is running */
  #firing = null;

  /**
   * @param {DurableObjectState} ctx
   * @param {DurableObjectNamespace} namespace
   */
  constructor(ctx, namespace) {
    this.#ctx = ctx;
    this.#namespace = namespace;
  }

  /**
   * Starts handling an input. A handler can take many turns, so this does not wait for it.
   *
   * @param {Input} input
   */
  deliver(input) {
    switch (input.type) {
      case "start":
        return this.#start(input.seed, input.methods);
      case "request":
        return void this.#handle(input.request).then((response) =>
          this.events.emit({ type: "response", call: input.call, response }),
        );
      case "alarm":
        return void this.#fireAlarm(input.retry_count);
      case "response":
        return this.events.resume(input.handle, input.response);
      case "timer":
        return this.events.resume(input.handle);
    }
  }

  /** Stops the check if an alarm is stored that nothing could handle. workerd would have rejected `setAlarm()`. */
  requireAlarmHandler() {
    if (!("alarm" in this.#object)) stopCheck(`${className} calls setAlarm(), but has no alarm() method. Add one.`);
  }

  /**
   * @param {number} seed
   * @param {string[]} methods
   */
  #start(seed, methods) {
    const { events } = this;
    const onCaught = (/** @type {unknown} */ error) => events.caught(error);
    if (events.isRecorded) observeRejections(onCaught);
    const timers = installTimers(events);
    installGlobals(events, seed);
    interceptState(this.#ctx, events, () => this.#firing);
    const env = { ACCOUNT: accountNamespace(events, this.#namespace) };
    try {
      const module = { exports: /** @type {Record<string, any>} */ ({}) };
      load(module, installModules(env, timers), onCaught);
      const Class = module.exports[className];
      if (!(Class?.prototype instanceof DurableObject)) {
        return stopCheck(`src/index.ts must export a class named ${className} that extends DurableObject.`);
      }
      this.#object = new Class(this.#ctx, env);
      // RPC does not call an instance's own properties, such as arrow functions.
      const object = this.#object;
      const missing = methods.find((name) => Object.hasOwn(object, name) || typeof object[name] !== "function");
      if (missing) {
        stopCheck(`${className} has no ${missing}() method. Declare it as a class method; README.md has its contract.`);
      }
    } catch (error) {
      this.#ctx.abort(describe(error));
    }
  }

  /**
   * @param {Request} request
   * @returns {Promise<Response>}
   */
  async #handle({ method, argument }) {
    try {
      return { returned: await serialize(this.events, await this.#object[method](argument ?? undefined)) };
    } catch (error) {
      return { threw: describe(error) };
    }
  }

  /** @param {number} retryCount */
  async #fireAlarm(retryCount) {
    const { storage } = this.#ctx;
    this.#firing = await storedAlarm(storage);
    const isUnchanged = async () => (await storedAlarm(storage)) === this.#firing;
    let error = null;
    try {
      await this.#object.alarm({ scheduledTime: this.#firing, isRetry: retryCount > 0, retryCount });
    } catch (thrown) {
      error = describe(thrown);
    }
    if ((error === null || retryCount >= MAX_ALARM_RETRIES) && (await isUnchanged())) {
      // Alarms run at least once: a crash here repeats a handler that has finished.
      await this.events.commit();
      if (await isUnchanged()) await storage.deleteAlarm();
    }
    this.#firing = null;
    this.events.emit({ type: "alarm_finished", error });
  }
}
