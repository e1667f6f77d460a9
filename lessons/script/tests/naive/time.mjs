// How time passes, and when that counts as a fault.
//
// Timers hold the time that is left, so two states that differ only in the absolute time are equal.
// The clock itself advances only in a model that reads it.

import * as units from "./fencepost.mjs";
import { KINDS, apply } from "./objects.mjs";

/**
 * How long after a reading of the clock a comparison may change its result. Node can't trace a
 * number through arithmetic, so each duration in the source counts, for both `>=` and `>`.
 */
export function deadlineOffsets(source) {
  if (!source.includes("Date.now()")) return [];
  const durations = source.replace(/^import .*$/m, "").matchAll(/(?:(\d+) \* )?(SECONDS|MINUTES|HOURS|DAYS)/g);
  return [...new Set(durations.map(([, n = 1, unit]) => n * units[unit]).flatMap((ms) => [ms, ms + 1]))];
}

/** Adds the deadlines that can follow from reading the clock now. */
export function addDeadlines(model, state) {
  state.deadlines = [...new Set([...state.deadlines, ...model.offsets])].toSorted((a, b) => a - b);
}

/** Whether a request waits until its lock is granted. */
export const isPatient = ({ call, args }) => ["acquire", "lock"].includes(call) && args[1]?.wait !== false;

/** Whether a client can't take its next step yet. */
export function isWaiting(model, state, client) {
  if (client.sleep) return true;
  const { action } = model.positions[client.position];
  if (!isPatient(action)) return false;
  const { grant, delay } = state.objects[action.object];
  return Boolean(grant || delay || state.down[action.object]);
}

function timers(model, state) {
  const all = state.objects.flatMap((it, i) => KINDS[model.objects[i].kind].timers?.(it) ?? []);
  for (const client of state.clients) {
    if (client.sleep) all.push({ type: "sleep", timer: client.sleep, fire: () => (client.sleep = null) });
    // A paused client's renewal is overdue once it has no time left, and waits for the client.
    for (const timer of client.watchdogs) {
      if (timer.left > 0) all.push({ type: "renewal", timer, fire() {}, isSuspended: client.isPaused });
    }
  }
  return all;
}

function advance(model, state, ms) {
  if (model.offsets.length > 0) state.now += ms;
  state.deadlines = state.deadlines.map((left) => left - ms).filter((left) => left > 0);
  for (let rest = ms; rest > 0;) {
    const all = timers(model, state);
    const step = Math.min(rest, ...all.map(({ timer }) => timer.left));
    for (const { timer, fire } of all) if ((timer.left -= step) === 0) fire();
    rest -= step;
  }
}

/** Sends the renewals that are due from a running client, and returns how many there were. */
export function renew(model, state, index, isLost = false) {
  const client = state.clients[index];
  const due = client.isPaused ? [] : client.watchdogs.filter(({ left }) => left === 0);
  for (const watchdog of due) {
    const { object, token, ttl } = watchdog;
    watchdog.left = Math.floor(ttl / 3);
    if (isLost || state.down[object]) continue;
    const { code } = apply(model, state, { object, call: "renew", args: [token, ttl] }, { client: index });
    if (code) client.watchdogs = client.watchdogs.filter((it) => it !== watchdog);
  }
  return due.length;
}

/**
 * The moments to which time can jump, each with the faults that it takes. The first jump of a pause
 * can go to a deadline for free.
 */
function destinations(model, state, startsPause) {
  const running = state.clients.filter((client) => client.isStarted && !client.isPaused);
  if (!running.every((client) => isWaiting(model, state, client))) return [];
  const all = timers(model, state).filter((it) => !it.isSuspended);
  const earliest = (isKey) => Math.min(...all.filter((it) => (it.type === "key") === isKey).map((it) => it.timer.left));
  const [event, keyExpiry] = [earliest(false), earliest(true)];
  const deadlines = state.deadlines.filter((left) => left < keyExpiry);
  return [
    [event, []],
    [keyExpiry, ["key-expiry"]],
    ...deadlines.map((left) => [left, startsPause ? [] : ["deadline"]]),
  ].filter(([ms]) => ms < Infinity && (ms <= event || running.length === 0));
}

/** Yields the state after each jump, also with one client's renewal lost at its end. */
function* jumps(model, state, copy, startsPause) {
  const hasWatchdog = state.clients.some((client) => client.watchdogs.length > 0);
  for (const [ms, causes] of destinations(model, state, startsPause)) {
    for (const loser of [undefined, ...(hasWatchdog ? state.clients.keys() : [])]) {
      const after = copy();
      advance(model, after, ms);
      const nDue = after.clients.map((_, i) => renew(model, after, i, i === loser));
      if (loser === undefined) yield [after, causes];
      else if (nDue[loser] > 0) yield [after, [...causes, "lost-message"]];
    }
  }
}

/** Yields the states after some time has passed, each with its faults. */
export function* timeMoves(model, state, copy, may) {
  yield* jumps(model, state, copy, false);
  if (!may("pause")) return;
  // One pause stops any set of the clients that are in the middle of their jobs.
  for (let set = 1; set < 2 ** state.clients.length; set++) {
    const isChosen = (_, i) => set & (2 ** i);
    if (state.clients.filter(isChosen).some((client) => !client.isStarted || client.isPaused)) continue;
    const pause = () => {
      const paused = copy();
      for (const client of paused.clients.filter(isChosen)) client.isPaused = true;
      return paused;
    };
    for (const [after, causes] of jumps(model, pause(), pause, true)) yield [after, ["pause", ...causes]];
  }
}
