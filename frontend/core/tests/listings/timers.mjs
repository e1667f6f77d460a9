// Runs a watchdog's JavaScript on one client's clocks, and compares the times of its renewals.

import { setImmediate } from "node:timers/promises";
import { runInNewContext } from "node:vm";

import { TTL } from "./services.mjs";

/** When the code renews a lease, in milliseconds after the grant that is the first of `events`. */
async function renewals(listing, events, offset, endTime) {
  const [began, times] = [events[0].time, new Set()];
  let [now, skew, isPaused, timer] = [began, offset, false, undefined];
  const lock = {
    expiresAt: began + TTL,
    acquire() {},
    renew() {
      times.add(now - began);
      lock.expiresAt = now + TTL;
    },
  };
  runInNewContext(`${listing.code}; ${listing.startTimer}`, {
    TTL,
    lock,
    token: events[0].reply.token,
    ledger: { read: () => new Promise(() => {}) },
    Date: { now: () => now + skew },
    performance: { now: () => now },
    setInterval: (callback, period) => (timer = { callback, period }),
  });
  await setImmediate();
  for (const event of [...events, { time: endTime }]) {
    if (event.time > now && !isPaused) {
      // Held time stands still between requests, so a timer that polls also fires as a skip begins.
      const first = timer.period < TTL / 3 ? now : now + timer.period - ((now - began) % timer.period);
      for (now = first; now <= event.time; now += timer.period) await timer.callback();
    }
    now = event.time;
    if (event.kind === "clock_set") skew = event.offset_ms;
    if (event.kind === "client_paused" || event.kind === "client_resumed") isPaused = !isPaused;
  }
  return [...times];
}

export async function compareRenewals(listings, events, endTime) {
  const found = [];
  for (const [start, { operation, reply, shown, step, time }] of events.entries()) {
    const listing = listings.find(({ id }) => shown.includes(id));
    if (!listing || operation !== "acquire" || reply?.outcome !== "granted") continue;
    const end = events.findIndex((event, at) => at > start && event.kind === "belief_lost");
    const held = events.slice(start, end < 0 ? undefined : end);
    const offset = events.slice(0, start).findLast((event) => event.kind === "clock_set")?.offset_ms ?? 0;
    const expected = await renewals(listing, held, offset, events[end]?.time ?? endTime);
    const logged = held.filter((event) => event.operation === "renew").map((event) => event.time - time);
    if (`${logged}` !== `${expected}`) found.push({ step, problem: `renews at [${logged}] instead of [${expected}]` });
  }
  return found;
}
