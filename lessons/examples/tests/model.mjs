// A sequential model of the shard, the lease authority and the resource, and a linearizability check against it.
//
// Each method changes `state` and returns the expected result. Leases never expire here, and nothing is pruned.

import { isDeepStrictEqual } from "node:util";

const MAX_AMOUNT = 1_000_000_000_000;

/** Returns the result for a key that was used before, or for a request that missed its deadline. */
function precheck(record, args, { notAfterMs }, onDuplicate) {
  if (record) return isDeepStrictEqual(record.args, args) ? onDuplicate(record.result) : { outcome: "conflict" };
  return notAfterMs < Date.now() ? { outcome: "timeout" } : undefined;
}

export const SHARD = {
  initial: { sequence: 0, counters: {}, records: {} },
  read: (state, { key }) => ({ sequence: state.sequence, value: state.counters[key] ?? 0 }),
  apply(state, request) {
    const { opId, key, delta } = request;
    const early = precheck(state.records[opId], [key, delta], request, (first) => ({ outcome: "duplicate", ...first }));
    if (early) return early;
    const value = (state.counters[key] ?? 0) + delta;
    if (Math.abs(value) > MAX_AMOUNT) return { outcome: "overflow" };
    state.counters[key] = value;
    state.records[opId] = { args: [key, delta], result: { sequence: ++state.sequence, value } };
    return { outcome: "applied", sequence: state.sequence, value };
  },
};

export const LEASE = {
  initial: { token: 0, holder: null, records: {} },
  acquire(state, request) {
    const { holder, requestId } = request;
    const isActive = (token) => state.holder !== null && state.token === token;
    const repeat = (token) => (isActive(token) ? { outcome: "granted", token } : { outcome: "lost" });
    const early = precheck(state.records[requestId], holder, request, repeat);
    if (early) return early;
    if (state.holder !== null) return { outcome: "held", holder: state.holder };
    state.holder = holder;
    state.records[requestId] = { args: holder, result: ++state.token };
    return { outcome: "granted", token: state.token };
  },
  renew: (state, { token }) =>
    state.holder !== null && state.token === token ? { outcome: "renewed", token } : { outcome: "lost" },
  release(state, { token }) {
    if (state.holder === null || state.token !== token) return { outcome: "lost" };
    state.holder = null;
    return { outcome: "released" };
  },
};

export const RESOURCE = {
  initial: { token: 0, entries: {}, records: {}, unclaimed: {} },
  read: (state, { key }) => state.entries[key] ?? { value: null, version: 0 },
  claim(state, { token }) {
    if (token < state.token) return { outcome: "fenced", highWaterMark: state.token };
    state.token = token;
    return { outcome: "claimed" };
  },
  write(state, request) {
    const { token, writeId, key, value, operation, ifVersion } = request;
    const args = operation === undefined ? [key, value, ifVersion] : [key, operation];
    const early = precheck(state.records[writeId], args, request, (version) => ({ outcome: "duplicate", version }));
    if (early) return early;
    if (token < state.token) return { outcome: "fenced", highWaterMark: state.token };
    const { version } = RESOURCE.read(state, { key });
    const attempt = JSON.stringify([writeId, token, key, value, ifVersion]);
    if (token > state.token) {
      state.unclaimed[attempt] ??= version;
      return { outcome: "unclaimed" };
    }
    if ((ifVersion ?? state.unclaimed[attempt] ?? version) !== version) return { outcome: "changed", version };
    state.entries[key] = { value, version: version + 1 };
    state.records[writeId] = { args, result: version + 1 };
    return { outcome: "applied", version: version + 1 };
  },
};

/**
 * Returns each state that some order of the concurrent `calls` leads to, with the results that were seen.
 * A call without a result may or may not have run.
 */
export function nextStates(model, states, calls) {
  const found = [];
  const visit = (state, remaining) => {
    const isComplete = remaining.every((call) => !call.result);
    if (isComplete && !found.some((other) => isDeepStrictEqual(other, state))) found.push(state);
    for (const call of remaining) {
      const next = structuredClone(state);
      const expected = model[call.method](next, call.body);
      if (call.result && !isDeepStrictEqual(call.result, { ...call.result, ...expected })) continue;
      visit(
        next,
        remaining.filter((other) => other !== call),
      );
    }
  };
  for (const state of states) visit(state, calls);
  return found;
}
