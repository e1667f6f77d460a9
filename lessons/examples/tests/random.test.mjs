// Runs a random workload with concurrent clients, duplicates, late retries and kill -9, and checks it against a model.
//
// SEED picks the workload, and ROUNDS sets its length. The order in which concurrent requests arrive varies by run.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LEASE, nextStates, RESOURCE, SHARD } from "./model.mjs";
import { eventually } from "./server.mjs";
import { expect, HOUR, MAX_AMOUNT, open, range, server, settled, transfer } from "./support.mjs";

const SEED = Number(process.env.SEED ?? 1);
const ROUNDS = Number(process.env.ROUNDS ?? 25);
const CLIENTS = 3;
const ROUNDS_PER_KILL = 10;
const ACCOUNTS = ["a", "b", "c"];

// A linear congruential generator. Its high bits are random enough for this test.
let seed = SEED;
const below = (limit) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * limit);
const pick = (...choices) => choices[below(choices.length)];

let ids = 0;
/** Returns a new idempotency key, or now and then one that may be in use. */
const id = () => `id${below(8) === 0 ? below(ids) : ++ids}`;
const deadline = () => pick(undefined, undefined, Date.now() + 24 * HOUR, Date.now() - HOUR);
const near = (number, min) => Math.max(min, number + pick(0, 0, 0, -1, 1));

/** Each `generate` returns a method and a body that suit `state`, a possible state of the model. */
const OBJECTS = {
  "shards/0": {
    model: SHARD,
    generate() {
      const key = pick("x", "y");
      const apply = ["apply", { opId: id(), key, delta: pick(1, -2, MAX_AMOUNT, -MAX_AMOUNT), notAfterMs: deadline() }];
      return pick(apply, apply, ["read", { key }]);
    },
  },
  "leases/random": {
    model: LEASE,
    generate(state) {
      const token = near(state.token, 1);
      const acquire = ["acquire", { holder: pick("a", "b"), requestId: id(), ttlMs: HOUR, notAfterMs: deadline() }];
      return pick(acquire, acquire, ["renew", { token, ttlMs: HOUR }], ["release", { token }]);
    },
  },
  "resources/random": {
    model: RESOURCE,
    generate(state) {
      const [token, key] = [near(state.token, 1), pick("x", "y")];
      const ifVersion = pick(undefined, near(RESOURCE.read(state, { key }).version, 0));
      const write = ["write", { token, writeId: id(), key, value: `v${ids}`, ifVersion, notAfterMs: deadline() }];
      return pick(write, write, write, ["claim", { token }], ["read", { key }]);
    },
  },
};

/** Returns the requests of one round. Some are new, and some duplicate a request of this or any earlier round. */
function nextRequests(history, generate) {
  return range(CLIENTS).map(() => {
    if (history.length > 0 && below(3) === 0) return pick(history.at(-1), history[below(history.length)]);
    history.push(generate());
    return history.at(-1);
  });
}

function newTransfer() {
  const from = below(3);
  return [`txn${++ids}`, transfer(ACCOUNTS[from], ACCOUNTS[(from + 1 + below(2)) % 3], 1 + below(90))];
}

test(`a random workload matches the model (seed ${SEED})`, { timeout: 120_000 + 2000 * ROUNDS }, async () => {
  await open(...ACCOUNTS);
  const objects = Object.entries(OBJECTS).map(([path, object]) => ({
    ...object,
    path,
    states: [object.model.initial],
    history: [],
  }));
  const transfers = [];
  const outcomes = [];

  for (let round = 1; round <= ROUNDS; round++) {
    const isKilled = round % ROUNDS_PER_KILL === 0;
    const responses = [];
    const send = (path, body) => {
      // Only a kill excuses a missing response.
      responses.push(server.call(path, body).catch((error) => assert(isKilled, error)));
      return responses.at(-1);
    };
    const checks = objects.map(async (object) => {
      const requests = nextRequests(object.history, () => object.generate(object.states[0]));
      const calls = await Promise.all(
        requests.map(async ([method, body]) => ({
          method,
          body,
          result: await send(`${object.path}/${method}`, body),
        })),
      );
      const before = object.states;
      object.states = nextStates(object.model, before, calls);
      assert(object.states.length > 0, `Round ${round}: no order explains ${JSON.stringify({ calls, before })}`);
    });
    const runs = nextRequests(transfers, newTransfer).map(async ([txnId, body]) => {
      const result = await send(`transactions/${txnId}/run`, body);
      if (result) outcomes.push([txnId, result.outcome]);
    });
    const kill = isKilled && pick(...responses).then(() => server.crash());
    await Promise.all([...checks, ...runs, kill]);
  }

  // No client retries from here on, so alarms must finish the interrupted transfers.
  const balances = Object.fromEntries(ACCOUNTS.map((account) => [account, 100]));
  for (const [txnId, { legs }] of transfers) {
    const { outcome } = await eventually(() => expect(`transactions/${txnId}/status`, {}, { pending: [] }));
    assert.match(outcome, /^(committed|aborted|unknown)$/);
    for (const [, seen] of outcomes.filter(([other]) => other === txnId)) assert.equal(seen, outcome, txnId);
    if (outcome === "committed") for (const { account, delta } of legs) balances[account] += delta;
  }
  for (const [account, balance] of Object.entries(balances)) {
    assert(balance >= 0);
    await settled(account, balance);
  }
  assert.deepEqual(new Set(outcomes.map(([, outcome]) => outcome)), new Set(["committed", "aborted"]));
});
