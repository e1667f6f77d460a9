// Reads the transcripts of `src/fidelity/listings.rs` from standard input, and prints every place
// where a client deviates from the JavaScript on screen.

import { json } from "node:stream/consumers";

import { compareCalls } from "./calls.mjs";
import { clientListings } from "./clients.mjs";
import { compareRenewals } from "./timers.mjs";

const found = [];
for (const { name, slug, isPlayed, events } of await json(process.stdin)) {
  const shown = new Set(events.flatMap((event) => event.shown));
  const listings = clientListings(slug, shown).filter(({ id }) => shown.has(id));
  const [functions, timers] = [listings.filter((it) => it.call), listings.filter((it) => it.startTimer)];
  for (const client of new Set(events.map((event) => event.client))) {
    const own = events.filter((event) => event.client === client);
    const called = timers.length > 0 ? own.filter((event) => event.operation !== "renew") : own;
    const deviations = [
      ...(await compareCalls(functions, called, isPlayed)),
      ...(await compareRenewals(timers, own, events.at(-1).time)),
    ];
    found.push(...deviations.map(({ step, problem }) => `${name} ${step}: ${client} ${problem}`));
  }
}
console.log(JSON.stringify(found));
