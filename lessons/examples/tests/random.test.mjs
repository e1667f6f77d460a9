// Runs a random workload with concurrent clients, duplicates, late retries and kill -9, and checks it against a model.
// Then makes payments and refunds over a lossy network, and checks that none is paid twice or dropped.
//
// SEED picks the workload, and ROUNDS sets its length. The order in which concurrent requests arrive varies by run.

import assert from "node:assert/strict";
import { test } from "node:test";

import { clock } from "./clock.mjs";
import { LEASE, nextStates, RESOURCE, SHARD } from "./model.mjs";
import { Network, pay, PAYEE, PAYER } from "./payment.mjs";
import { Queue } from "./refund.mjs";
import { eventually } from "./server.mjs";
import { expect, HOUR, MAX_AMOUNT, open, range, server, settled, transfer } from "./support.mjs";

const SEED = Number(process.env.SEED ?? 1);
const ROUNDS = Number(process.env.ROUNDS ?? 25);
const LIMIT = { timeout: 120_000 + 2000 * ROUNDS };
const CLIENTS = 5;
const ROUNDS_PER_KILL = 10;
const ACCOUNTS = ["a", "b", "c"];

// A linear congruential generator. Its high bits are random enough for this test.
let seed = SEED;
const below = (limit) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * limit);
const pick = (...choices) => choices[below(choices.length)];

let ids = 0;
/** Returns a new idempotency key, or now and then one that may be in use. */
const id = () => `id${below(8) === 0 ? below(ids) : ++ids}`;
const deadline = () => (below(10) === 0 ? Date.now() - HOUR : pick(undefined, Date.now() + 24 * HOUR));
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
      const ifVersion = pick(undefined, RESOURCE.read(state, { key }).version, below(3));
      const change = { key, value: `v${below(3)}`, operation: pick(undefined, undefined, "refund", "charge") };
      const write = ["write", { token, writeId: id(), ...change, ifVersion, notAfterMs: deadline() }];
      return pick(write, write, write, ["claim", { token }], ["read", { key }]);
    },
  },
};

/** Returns the requests of one round. Some are new, and some duplicate a request of this or any earlier round. */
function nextRequests(history, generate, clients = CLIENTS) {
  return range(clients).map(() => {
    if (history.length > 0 && below(3) === 0) return pick(history.at(-1), history[below(history.length)]);
    history.push(generate());
    return history.at(-1);
  });
}

/** Sends `requests` concurrently and checks their results. Returns the requests that got no response. */
async function check(object, requests, send) {
  const call = async ([method, body]) => ({ method, body, result: await send(`${object.path}/${method}`, body) });
  const calls = await Promise.all(requests.map(call));
  const before = object.states;
  object.states = nextStates(object.model, before, calls);
  assert(object.states.length > 0, `No order explains ${JSON.stringify({ calls, before })}`);
  return requests.filter((_, index) => !calls[index].result);
}

function newTransfer() {
  const from = below(3);
  return [`txn${++ids}`, transfer(ACCOUNTS[from], ACCOUNTS[(from + 1 + below(2)) % 3], 1 + below(90))];
}

test(`a random workload matches the model (seed ${SEED})`, LIMIT, async () => {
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
    const checks = objects.map((object) => {
      const requests = nextRequests(object.history, () => object.generate(object.states[0]));
      return check(object, requests, send);
    });
    const runs = nextRequests(transfers, newTransfer, 2).map(async ([txnId, body]) => {
      const result = await send(`transactions/${txnId}/run`, body);
      if (result) outcomes.push([txnId, result.outcome]);
    });
    const kill = isKilled && pick(...responses).then(() => server.crash());
    const [unanswered] = await Promise.all([Promise.all(checks), ...runs, kill]);
    // Retries reveal which interrupted requests ran. Otherwise, every kill would multiply the possible states.
    const retry = (path, body) => server.call(path, body);
    await Promise.all(objects.map((object, index) => check(object, unanswered[index], retry)));
  }

  // Alarms must finish the interrupted transfers that no client happened to retry.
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

// The remaining tests stop the clock, so they come last.
test(`a client that follows API.md never pays twice (seed ${SEED})`, LIMIT, async () => {
  seed = SEED;
  await clock.advance(0);
  await server.call(`accounts/${PAYER}/open`, { balance: MAX_AMOUNT });
  await server.call(`accounts/${PAYEE}/open`, { balance: 0 });
  const events = new Set([
    ...["committed", "aborted", "timeout", "expired"].flatMap((outcome) => [`run: ${outcome}`, `status: ${outcome}`]),
    "status: unknown",
    "committed after unknown",
    "lost request",
    "delayed request",
    "lost response",
    "pruned",
    "tombstone",
  ]);
  const seen = new Set();
  let total = 0;

  // Some seeds need more rounds until every event has occurred.
  for (let round = 1; round <= ROUNDS || (!events.isSubsetOf(seen) && round <= 500); round++) {
    const network = new Network(pick, seen);
    const outcome = await pay(network, `payment${round}`);
    await network.flush();
    const paid = (await server.call(`accounts/${PAYEE}/read`)).balance - total;
    assert(
      paid === 1 || (paid === 0 && outcome === "expired"),
      `Payment ${round} is ${outcome}, and was paid ${paid} times.`,
    );
    total += paid;
  }
  await settled(PAYER, MAX_AMOUNT - total);
  assert.deepEqual(events.difference(seen), new Set());
});

test(`a redelivered job that follows API.md applies its refund exactly once (seed ${SEED})`, LIMIT, async () => {
  seed = SEED;
  await clock.advance(0);
  const events = new Set([
    "applied",
    "duplicate",
    "duplicate with another value",
    "changed",
    "unclaimed",
    "fenced",
    "lost request",
    "delayed request",
    "lost response",
  ]);
  const seen = new Set();

  for (let round = 1; round <= ROUNDS || (!events.isSubsetOf(seen) && round <= 500); round++) {
    // Each digit of the balance counts how often one refund was applied.
    const jobs = [1, 10, 100].map((amount) => ({ id: `refund-${amount}`, amount, createdAt: clock.now }));
    await new Queue(`refunds${round}`, pick, seen).run(jobs);
    await expect(`resources/refunds${round}/read`, { key: "balance" }, { value: "111", version: jobs.length });
  }
  assert.deepEqual(events.difference(seen), new Set());
});
