// Explains one client's requests as a sequence of calls of the functions on screen.

import { runInNewContext } from "node:vm";

import { RequestError, TTL, services } from "./services.mjs";

/** How a logged request differs from the one that the code sends, if it does. */
function difference(logged, operation, to, fields) {
  if (logged.operation !== operation) return `sends ${logged.operation} instead of ${operation}`;
  // A script that starts its story again has `ledger-2` play the ledger.
  if (to && !new RegExp(`/${to}(-\\d)?$`).test(logged.to)) return `sends ${operation} to ${logged.to} instead of ${to}`;
  // A dropped request has no recorded body.
  if (!logged.body) return undefined;
  const sent = { ...logged.body, ...logged.body.op };
  const text = (value) => JSON.stringify(value ?? null);
  const name = Object.keys(fields).findLast((field) => text(sent[field]) !== text(fields[field]));
  return name && `sends ${operation} with ${name} ${text(sent[name])} instead of ${text(fields[name])}`;
}

/** Runs one call from `events[start]`. Resolves with the index at which it ends, and any problem there. */
function runCall(listing, argument, events, start) {
  return new Promise((resolve, reject) => {
    let end = start;
    const grant = () => events.slice(0, end).findLast((event) => event.kind === "belief_gained");
    // The code would catch an exception, so a deviation leaves it waiting forever.
    const stop = (result) => new Promise(() => resolve({ end, ...result }));
    const send = async (operation, to, fields) => {
      const isNext = (it) => it.operation === operation || isOwn(listing, it);
      const index = events.findIndex((event, at) => at >= end && isNext(event));
      const crash = events.findIndex((event, at) => at >= end && event.turn === "crashes");
      if (end > start && crash >= 0 && (index < 0 || crash < index)) return stop({ isComplete: true });
      if (index < 0) return stop({ unsent: operation });
      const logged = events[index];
      const problem = difference(logged, operation, to, fields);
      if (problem && operation === "release" && logged.time >= grant().time + TTL) {
        return stop({ problem: "skips the release of an expired lease", isComplete: true });
      }
      if (problem) return stop({ problem });
      end = index + 1;
      if (!logged.reply) throw new RequestError("timeout");
      return { ...logged.reply, time: logged.time };
    };
    const scope = { ...services(send, events, start), argument, token: grant()?.token };
    const finish = () => resolve({ end, isComplete: true });
    // A listing throws only a plain `Error`. Any other class is a mistake in the listing or in this test.
    runInNewContext(`(async () => { ${listing.code}; await ${listing.call}; })()`, {
      ...scope,
      ...listing.scope?.(scope, send),
    }).then(finish, (error) => (error.name === "Error" ? finish() : reject(error)));
  });
}

/** Whether the listing has to explain this event. */
const isOwn = (listing, event) => event.kind === "request_sent" && !listing.outside?.test(event.to);

/** The call that explains the most requests from `events[start]`. */
async function bestCall(listings, events, start) {
  const calls = listings.flatMap((it) => it.arguments.map((argument) => runCall(it, argument, events, start)));
  const rank = ({ end, problem }) => 2 * end + (problem ? 0 : 1);
  return (await Promise.all(calls)).toSorted((a, b) => rank(b) - rank(a))[0];
}

export async function compareCalls(listings, events, isPlayed) {
  const shownAt = (event) => listings.filter((it) => event.shown.includes(it.id) && isOwn(it, event));
  const found = [];
  for (let start = 0; start < events.length; start += 1) {
    const first = events.findIndex((event, at) => at >= start && shownAt(event).length > 0);
    if (first < 0) break;
    const candidates = shownAt(events[first]).filter((it) => isOwn(it, events[start]));
    if (candidates.length === 0) continue;
    const { end, problem, unsent, isComplete } = await bestCall(candidates, events, start);
    // A request without a listing, as in the setup, matters only if its call continues on screen.
    if (start < first && end <= first) continue;
    const { step } = events[Math.max(first, end - 1)];
    if (problem) found.push({ step, problem });
    const isWaiting = unsent === "acquire" || events.at(-1).kind === "client_paused";
    if (unsent && !isWaiting && !isPlayed) found.push({ step, problem: `stops before its ${unsent}` });
    if (!isComplete) break;
    start = Math.max(start, end - 1);
  }
  return found;
}
