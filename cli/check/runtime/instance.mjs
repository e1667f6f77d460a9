// One instance of the learner's class, from its constructor to its crash.

import * as workers from "cloudflare:workers";

import { Events } from "./events.mjs";
import { installGlobals } from "./globals.mjs";
import { className, load } from "./learner.js";
import { accountNamespace } from "./participants.mjs";
import { describe, toJson } from "./values.mjs";

/** @import { Input, Request, Response } from "../messages.js" */

const MAX_ALARM_RETRIES = 6;
const BLOCK_LIMIT_MS = 30_000;

/**
 * Calls the runtime's own method, which `Instance` may have shadowed.
 *
 * @param {DurableObjectStorage | DurableObjectTransaction} storage
 * @param {"getAlarm" | "setAlarm" | "transaction"} method
 * @param {unknown[]} args
 */
export const callNative = (storage, method, ...args) => Object.getPrototypeOf(storage)[method].apply(storage, args);

export class Instance {
  events = new Events();
  #ctx;
  /** @type {Record<string, (argument?: unknown) => unknown>} */
  #object = {};
  #hasAlarmHandler = false;
  /** @type {number | null} the time of the alarm whose handler is running */
  #firing = null;

  /** @param {DurableObjectState} ctx */
  constructor(ctx) {
    this.#ctx = ctx;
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

  /**
   * @param {number} seed
   * @param {string[]} methods
   */
  #start(seed, methods) {
    installGlobals(this.events, seed);
    this.#interceptCommits();
    this.#interceptAlarms(this.#ctx.storage);
    const env = { ACCOUNT: accountNamespace(this.events) };
    try {
      const module = { exports: /** @type {Record<string, any>} */ ({}) };
      load(module, (name) => (name === "cloudflare:workers" ? { ...workers, env } : process.getBuiltinModule(name)));
      const Class = module.exports[className];
      const reason = findInterfaceError(Class?.prototype, methods);
      if (reason) return this.events.emit({ type: "invalid", reason });
      this.#hasAlarmHandler = "alarm" in Class.prototype;
      this.#object = new Class(this.#ctx, env);
      this.#hasAlarmHandler = "alarm" in this.#object;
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
      return { returned: toJson(await this.#object[method](argument ?? undefined)) };
    } catch (error) {
      return { threw: describe(error) };
    }
  }

  /** @param {number} retryCount */
  async #fireAlarm(retryCount) {
    const { storage } = this.#ctx;
    this.#firing = await callNative(storage, "getAlarm");
    const isUnchanged = async () => (await callNative(storage, "getAlarm")) === this.#firing;
    const argument = { retryCount, isRetry: retryCount > 0, scheduledTime: this.#firing };
    const result = await this.#handle({ method: "alarm", argument });
    const error = "threw" in result ? result.threw : null;
    if ((error === null || retryCount >= MAX_ALARM_RETRIES) && (await isUnchanged())) {
      // Alarms run at least once: a crash here repeats a handler that has finished.
      await this.events.commit();
      if (await isUnchanged()) await storage.deleteAlarm();
    }
    this.#firing = null;
    this.events.emit({ type: "alarm_finished", error });
  }

  /** @param {DurableObjectStorage | DurableObjectTransaction} storage */
  #interceptAlarms(storage) {
    // An alarm stays stored while its handler runs, but the runtime hides it.
    storage.getAlarm = async () => {
      const time = await callNative(storage, "getAlarm");
      return time === this.#firing ? null : time;
    };
    storage.setAlarm = async (time) => {
      if (!this.#hasAlarmHandler)
        this.events.unsupported(`${className} calls setAlarm(), but has no alarm() method. Add one.`);
      // workerd would fire a past alarm itself. It still gets invalid times, so that it rejects them.
      return callNative(storage, "setAlarm", Number(time) > 0 ? Math.max(Number(time), this.events.now + 1) : time);
    };
  }

  /** Ends the turn wherever the runtime commits, so that each commit is a crash point. */
  #interceptCommits() {
    const { events } = this;
    const { storage } = this.#ctx;
    storage.sync = () => events.commit();

    storage.transaction = (body) =>
      events.exclusively(async () => {
        const isNested = events.isInTransaction;
        events.isInTransaction = true;
        try {
          return await callNative(storage, "transaction", (/** @type {DurableObjectTransaction} */ transaction) => {
            this.#interceptAlarms(transaction);
            return body(transaction);
          });
        } finally {
          events.isInTransaction = isNested;
        }
      });

    // The native method would also block the scheduler's inputs, which the section may be awaiting.
    this.#ctx.blockConcurrencyWhile = (section) =>
      events.exclusively(async () => {
        const timeout = events.setInternalTimer(
          () => this.#ctx.abort("blockConcurrencyWhile() took over 30 seconds"),
          BLOCK_LIMIT_MS,
        );
        try {
          return await section();
        } catch (error) {
          this.#ctx.abort(describe(error));
          throw error;
        } finally {
          events.clearTimer(timeout);
        }
      });
  }
}

/**
 * @param {object | undefined} prototype
 * @param {string[]} methods
 */
function findInterfaceError(prototype, methods) {
  if (!(prototype instanceof workers.DurableObject)) {
    return `src/index.ts must export a class named ${className} that extends DurableObject.`;
  }
  const missing = methods.find((method) => typeof Reflect.get(prototype, method) !== "function");
  return (
    missing && `${className} has no ${missing}() method. Declare it as a class method; README.md has its contract.`
  );
}
