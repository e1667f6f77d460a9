// How each JavaScript listing is called. A listing has the fields of its lesson, unless it overrides them:
//
// - `call`: the expression that runs the listing's function, with one of `arguments` as `argument`.
// - `startTimer`: the expression that starts its watchdog.
// - `scope`: the names that it needs beyond those of services.mjs.
// - `uses`: another listing that it calls.
// - `outside`: the objects that its caller talks to, such as the lease that it runs under.

import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";

import { resource, shard, store, versioned } from "./services.mjs";

const ADJUST = { call: "adjust(argument)", arguments: [100, 20, -5] };
const KEYED = { call: "adjust(id, argument)" };
const TRANSFER = {
  call: "transfer(id, argument)",
  arguments: [30],
  scope: (_, send) => ({ alice: shard(send, "payer"), bob: shard(send, "payee"), undo: (id) => `undo-${id}` }),
};
const WATCHDOG = { call: null, startTimer: "undefined" };
/** The code of a Durable Object, which sends no requests. */
const OBJECT = { call: null };

const legs = (payer, payee, amount) => [
  { account: payer, delta: -amount },
  { account: payee, delta: amount },
];

/** The objects of the models that update a balance. */
const resources = (_, send) => ({
  ROW: "balance",
  ...Object.fromEntries(["ledger", "row", "redis"].map((name) => [name, resource(send, name)])),
});

function bucket({ token }, send) {
  const prices = store(send, "prices", "ticket");
  const read = () => prices.get().then((reply) => ({ ...reply, etag: reply.version }));
  const write = (text, { ifMatch }) => versioned(prices).write(Number.parseInt(text), { token, if: ifMatch });
  return { file: { read, write }, tokenIn: (old) => old.token };
}

function kubernetes({ earlier, client }, send) {
  const asLease = ({ lease }) => ({
    spec: { leaseTransitions: 0, ...lease.spec },
    metadata: { resourceVersion: lease.version },
  });
  const elected = earlier.findLast((event) => event.operation === "put");
  return {
    me: client,
    won: elected && asLease(elected.reply),
    api: { readLease: () => send("get", "jobs", {}).then(asLease) },
  };
}

const LESSONS = {
  "the-paused-holder": { ...ADJUST, scope: resources },
  "before-the-first-write": { ...ADJUST, arguments: [-60, -30, 20, -5], scope: resources },
  "lost-replies": {
    ...ADJUST,
    arguments: [20, -5, 30, 1],
    scope: (scope, send) => ({
      ...resources(scope, send),
      ACCOUNTS: { getByName: () => shard(send, "wallet") },
      DurableObject: Object,
    }),
    listings: { keyed: KEYED, finished: KEYED, "account-keys": OBJECT },
  },
  "two-accounts-one-decision": TRANSFER,
  "the-coordinator-dies": {
    ...TRANSFER,
    listings: {
      retrying: { call: "transfer('t', argument)" },
      canceling: {
        scope(_, send) {
          const account = (name) => ({ abort: (id) => send("resolve", name, { transaction: id, decision: "abort" }) });
          const run = (id, amount) => send("run", id, { legs: legs("alice", "bob", amount) });
          return { alice: account("alice"), bob: account("bob"), coordinator: { run } };
        },
      },
    },
  },
  "the-fence": { call: "charge(argument)", arguments: [60], uses: "handler", listings: { handler: { uses: "job" } } },
  "renewal-is-not-acquisition": ADJUST,
  "the-clock-jumps": {
    ...ADJUST,
    call: "undefined",
    scope: ({ argument }) => ({ compute: (old) => old + argument }),
    listings: { wall: WATCHDOG, monotonic: WATCHDOG, expiring: WATCHDOG },
  },
  "two-leaders": {
    ...ADJUST,
    call: "(runBilling = (token) => adjust(argument, token), won && onElected(won))",
    outside: /^apiserver/,
    scope: kubernetes,
    listings: {
      latest: ADJUST,
      // A call starts at its first request to the ledger, and this code reads the Lease before that.
      elected: { scope: (scope) => kubernetes(scope, async () => scope.earlier.findLast((it) => it.operation).reply) },
    },
  },
  "somebody-elses-store": {
    call: "buy({ price: argument }, token)",
    arguments: [60, 90],
    outside: /^lease/,
    scope: ({ ledger }, send) => ({
      readBalance: ledger.read,
      readToken: async () => (await ledger.get()).token,
      upsert: async (value, token) => [await ledger.put(value, { token })].filter((it) => it.outcome === "applied"),
      warehouse: { ship: () => shard(send, "warehouse").add(1) },
    }),
  },
  "a-file-in-a-bucket": {
    call: "setPrice(argument, token)",
    arguments: [15, 30, 35],
    outside: /^lease/,
    scope: bucket,
  },
  "a-transfer-under-a-lease": {
    call: "pay(argument)",
    arguments: ["dec19", "dec20"],
    outside: /^lease/,
    scope: (_, send) => ({
      backOff() {},
      transfer: async (id, payee, amount) => (await send("run", id, { legs: legs("shop", payee, amount) })).outcome,
    }),
  },
  "one-name-one-writer": {
    call: "(SHARDS[1] = argument.shard, deposit(13, id, argument.amount))",
    arguments: [60, 40, 10, 20].flatMap((amount) => [1, 5].map((number) => ({ amount, shard: number }))),
    scope: (_, send) => ({ WALLETS: { getByName: (name) => shard(send, name) } }),
  },
  "one-hot-key": {
    call: "undefined",
    arguments: [5],
    scope: ({ argument, client }, send) => ({
      COUNTERS: 2,
      sales: argument,
      shop: "AB".indexOf(client),
      SALES: { getByName: (name) => ({ add: (n) => send("work", `shard-${"ab"[name.at(-1)]}`, { n }) }) },
    }),
  },
  "half-a-step": OBJECT,
  "what-is-a-durable-object": OBJECT,
};

const readFile = (slug, path) =>
  readFileSync(new URL(`../../../../lessons/course/${slug}/${path}`, import.meta.url), "utf8");

/** A model's function, as JavaScript. */
const functionOf = (slug, name) =>
  stripTypeScriptTypes(/^async function[^]*?^}/m.exec(readFile(slug, `models/${name}`))[0]);

/** Every JavaScript listing of a lesson, and the listings of models among those that are `shown`. */
export function clientListings(slug, shown) {
  const text = readFile(slug, "text.md");
  const sections = [...text.matchAll(/^## code (\S+): .*\s+```js(?: client)?\n([^]*?)^```/gm)];
  const codes = new Map(sections.map(([, id, code]) => [id, code]));
  for (const [, id, name] of text.matchAll(/^## code (\S+): .*\s+model (\S+)/gm)) {
    if (shown.has(id)) codes.set(id, functionOf(slug, name));
  }
  if (codes.size > 0 && !LESSONS[slug]) throw new Error(`add ${slug} to clients.mjs`);
  return Array.from(codes, ([id, code]) => {
    const listing = { ...LESSONS[slug], ...LESSONS[slug].listings?.[id] };
    return { ...listing, id, code: code + (codes.get(listing.uses) ?? "") };
  });
}
