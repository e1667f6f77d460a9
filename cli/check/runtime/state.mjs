// Adapts the real `DurableObjectState`, by shadowing the methods whose timing the scheduler must control.

import { clock } from "./clock.mjs";
import { execOnVirtualTime } from "./sql.mjs";
import { unsupported, unsupportedApi } from "./unsupported.mjs";
import { describe } from "./values.mjs";

/** @import { Events } from "./events.mjs" */
/** @typedef {DurableObjectStorage | DurableObjectTransaction} Storage */

const BLOCK_LIMIT_MS = 30_000;
/** Alarms are stored this far in the future, so that workerd never fires them itself. */
const ALARM_OFFSET_MS = 50 * 365 * 86_400_000;
/** The methods that take `allowUnconfirmed`, besides `setAlarm`. */
const WRITES = ["put", "delete", "deleteAll", "deleteAlarm"];

/**
 * Calls workerd's own method, which may be shadowed.
 *
 * @param {object} target
 * @param {string} method
 * @param {unknown[]} args
 */
export const callNative = (target, method, ...args) => Object.getPrototypeOf(target)[method].apply(target, args);

/**
 * @param {Storage} storage
 * @returns {Promise<number | null>} in virtual time
 */
export async function storedAlarm(storage) {
  const time = await callNative(storage, "getAlarm");
  return time === null ? null : time - ALARM_OFFSET_MS;
}

/**
 * The option lets a message leave before its write is durable, but the checker crashes only after commits.
 *
 * @param {any} options
 */
function rejectUnconfirmed(options) {
  if (options?.allowUnconfirmed) {
    unsupported("allowUnconfirmed", "It bypasses the output gate, so a crash can lose a write. Remove the option.");
  }
}

/**
 * @param {Storage} storage
 * @param {() => number | null} firingAlarm
 */
function interceptStorage(storage, firingAlarm) {
  for (const method of WRITES) {
    Reflect.set(storage, method, (/** @type {unknown[]} */ ...args) => {
      const isPair = method === "put" && typeof args[0] !== "object";
      rejectUnconfirmed(args[isPair ? 2 : method === "put" || method === "delete" ? 1 : 0]);
      return callNative(storage, method, ...args);
    });
  }
  // An alarm stays stored while its handler runs, but the runtime hides it.
  storage.getAlarm = async () => {
    const time = await storedAlarm(storage);
    return time === firingAlarm() ? null : time;
  };
  storage.setAlarm = (time, options) => {
    rejectUnconfirmed(options);
    // workerd gets an invalid time unchanged, so that it rejects it.
    const isValid = (typeof time === "number" || time instanceof Date) && Number(time) > 0;
    return callNative(storage, "setAlarm", isValid ? Math.max(Number(time), clock.now + 1) + ALARM_OFFSET_MS : time);
  };
}

/**
 * Ends the turn wherever the runtime commits, so that each commit is a crash point.
 *
 * @param {DurableObjectState} ctx
 * @param {Events} events
 * @param {() => number | null} firingAlarm
 */
function interceptCommits(ctx, events, firingAlarm) {
  const { storage } = ctx;
  storage.sync = () => events.commit();

  storage.transaction = (body) =>
    events.exclusively(async () => {
      const isNested = events.isInTransaction;
      events.isInTransaction = true;
      try {
        return await callNative(storage, "transaction", (/** @type {DurableObjectTransaction} */ transaction) => {
          interceptStorage(transaction, firingAlarm);
          return body(transaction);
        });
      } finally {
        events.isInTransaction = isNested;
      }
    });

  // The native method would also block the scheduler's inputs, which the section may be awaiting.
  ctx.blockConcurrencyWhile = (body) =>
    events.exclusively(async () => {
      const timeout = events.setInternalTimer(
        () => ctx.abort("blockConcurrencyWhile() took over 30 seconds"),
        BLOCK_LIMIT_MS,
      );
      try {
        return await body();
      } catch (error) {
        ctx.abort(describe(error));
        throw error;
      } finally {
        events.clearTimer(timeout);
      }
    });
}

const UNSUPPORTED_STATE = { exports: unsupportedApi("ctx.exports"), facets: unsupportedApi("ctx.facets") };
const RECOVERY = unsupportedApi("point-in-time recovery");

/**
 * @param {DurableObjectState} ctx
 * @param {Events} events
 * @param {() => number | null} firingAlarm the time of the alarm whose handler is running
 */
export function interceptState(ctx, events, firingAlarm) {
  const { storage } = ctx;
  const { kv, sql } = storage;
  interceptStorage(storage, firingAlarm);
  interceptCommits(ctx, events, firingAlarm);
  Object.assign(ctx, UNSUPPORTED_STATE);
  Object.assign(storage, { getBookmarkForTime: RECOVERY, onNextSessionRestoreBookmark: RECOVERY });

  sql.exec = (query, ...bindings) => execOnVirtualTime((...args) => callNative(sql, "exec", ...args), query, bindings);
  kv.list = (options) => {
    const pairs = callNative(kv, "list", options);
    // Recording lists the keys after each turn, which would invalidate an iterator that spans an `await`.
    return events.isRecorded ? Array.from(pairs).values() : pairs;
  };
  ctx.abort = (reason, options) => {
    if (options?.retryAlarm === false && firingAlarm() !== null) unsupported("ctx.abort() with retryAlarm: false");
    callNative(ctx, "abort", reason);
  };
}
