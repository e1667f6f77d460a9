// The kinds of object, as docs/jobs.md describes them. An object's state is plain JSON.
//
// A call takes the state, its context and the model's arguments. It changes the state in place, and
// returns a value or a rejection. A field named `left` is a timer: the milliseconds until it fires.

import { DAYS, MINUTES } from "./fencepost.mjs";

class Rejection {
  constructor(code) {
    this.code = code;
  }
}

const reject = (code) => new Rejection(code);

/** The options that have no implementation here. Ignoring one would check another model. */
const UNSUPPORTED = ["seq", "epoch", "afterLoss", "lease"];

const COMPARISONS = {
  not: (a, b) => a !== b,
  lt: (a, b) => a !== null && b !== null && a < b,
  lte: (a, b) => a !== null && b !== null && a <= b,
  gt: (a, b) => a !== null && b !== null && a > b,
  gte: (a, b) => a !== null && b !== null && a >= b,
};

function matches(value, condition) {
  if (condition === null || typeof condition !== "object") return value === condition;
  return Object.entries(condition).every(([name, operand]) => COMPARISONS[name](value, operand));
}

function claim(it, _, token) {
  if (token < it.claimed) return reject("fenced");
  it.claimed = token;
  return undefined;
}

function checkToken(it, token) {
  if (token === undefined || token === it.claimed) return undefined;
  return reject(token < it.claimed ? "fenced" : "not_claimed");
}

/** Why a statement on an existing row is rejected, if it is. */
function checkStatement(it, { token, where = {} } = {}) {
  const rejection = checkToken(it, token);
  if (rejection) return rejection;
  if (!it.columns) return reject("not_found");
  const isMatch = Object.entries(where).every(([name, condition]) => matches(it.columns[name], condition));
  return isMatch ? undefined : reject("unmatched");
}

/** Runs `effect` once per idempotency key. A retry must repeat the first request's `content`. */
function once(it, key, content, effect, timer = {}) {
  if (key !== undefined && it.keys[key]) return it.keys[key].content === content ? undefined : reject("conflict");
  const rejection = effect();
  if (key !== undefined && !rejection) it.keys[key] = { content, ...timer };
  return rejection;
}

function perform(it, action, amount) {
  it.counts[action] = (it.counts[action] ?? 0) + 1;
  it.charged += amount;
}

const lease = {
  create: () => ({ token: 0, grant: null, delay: null }),
  calls: {
    acquire(it, { client }, ttl, { key, lockDelayMs = 0 } = {}) {
      if (key !== undefined) throw new Error("The naive checker has no option `key` for a lease");
      if (it.grant || it.delay) return reject("held");
      it.grant = { client, left: ttl, lockDelayMs };
      return ++it.token;
    },
    renew(it, { client }, token, ttl) {
      if (it.grant?.client !== client || token !== it.token) return reject("lost");
      it.grant.left = Math.max(it.grant.left, ttl);
      return token;
    },
    release(it, _, token) {
      if (!it.grant || token !== it.token) return false;
      it.grant = null;
      return true;
    },
  },
  timers(it) {
    if (it.delay) return [{ type: "lock", timer: it.delay, fire: () => (it.delay = null) }];
    const fire = () => {
      if (it.grant.lockDelayMs > 0) it.delay = { left: it.grant.lockDelayMs };
      it.grant = null;
    };
    return it.grant ? [{ type: "lock", timer: it.grant, fire }] : [];
  },
};

const lockServer = {
  create: () => ({ grant: null }),
  calls: {
    lock(it, { client }, ttl, { value = client } = {}) {
      if (it.grant) return reject("held");
      it.grant = { value, left: ttl };
      return undefined;
    },
    unlock(it, { client }, { value = client } = {}) {
      if (it.grant?.value !== value) return false;
      it.grant = null;
      return true;
    },
  },
  timers: (it) => (it.grant ? [{ type: "lock", timer: it.grant, fire: () => (it.grant = null) }] : []),
};

const row = {
  create: ({ values, options }) => ({ columns: options.exists === false ? null : { ...values }, claimed: 0 }),
  field: (it, name) => (name === "exists" ? it.columns !== null : (it.columns?.[name] ?? null)),
  calls: {
    read: (it, _, options) => checkStatement(it, options) ?? { ...it.columns },
    find: (it, _, options) => checkToken(it, options?.token) ?? (it.columns && { ...it.columns }),
    write: (it, _, values, options) => checkStatement(it, options) ?? { ...Object.assign(it.columns, values) },
    add(it, _, amounts, options) {
      const rejection = checkStatement(it, options);
      if (rejection) return rejection;
      for (const [name, amount] of Object.entries(amounts)) if (it.columns[name] !== null) it.columns[name] += amount;
      return { ...it.columns };
    },
    insert(it, { declared }, values, options) {
      const rejection = checkToken(it, options?.token) ?? (it.columns && reject("exists"));
      return rejection ?? { ...(it.columns = { ...declared.values, ...values }) };
    },
    delete(it, _, options) {
      const rejection = checkStatement(it, options);
      if (!rejection) it.columns = null;
      return rejection;
    },
    claim,
  },
};

const resource = {
  create({ values }) {
    const entries = Object.entries(values).map(([name, value]) => [name, { value, version: value === 0 ? 0 : 1 }]);
    return { entries: Object.fromEntries(entries), keys: {}, claimed: 0 };
  },
  field: (it, name) =>
    name === "revision"
      ? Object.values(it.entries).reduce((sum, { version }) => sum + version, 0)
      : it.entries[name].value,
  calls: {
    read: (it, _, name, { token = it.claimed } = {}) => claim(it, _, token) ?? { ...it.entries[name] },
    write: (it, { declared }, name, value, { token, version, key, operation } = {}) =>
      once(it, key, `${name} ${operation ?? value}`, () => {
        if (token < it.claimed || (token === undefined && declared.options.fenced)) return reject("fenced");
        if (token > it.claimed && declared.options.fenced) return reject("not_claimed");
        if (version !== undefined && version !== it.entries[name].version) return reject("changed");
        it.claimed = token ?? it.claimed;
        it.entries[name] = { value, version: it.entries[name].version + 1 };
        return undefined;
      }),
    claim,
  },
};

const counter = {
  create: ({ values }) => ({ values: { ...values }, keys: {} }),
  field: (it, name) => it.values[name],
  calls: {
    add: (it, _, name, n, { key } = {}) => once(it, key, `${name} += ${n}`, () => void (it.values[name] += n)),
    set: (it, _, name, n, { key } = {}) => once(it, key, `${name} = ${n}`, () => void (it.values[name] = n)),
  },
};

const provider = {
  create: () => ({ charged: 0, counts: {}, keys: {}, drafts: [] }),
  field: (it, name) => (name === "charged" ? it.charged : (it.counts[name === "charges" ? "charge" : name] ?? 0)),
  calls: {
    charge: (it, context, amount, options) => provider.calls.call(it, context, "charge", { ...options, amount }),
    call: (it, _, action, { key, amount = 0 } = {}) =>
      once(it, key, `${action} ${amount}`, () => perform(it, action, amount), { left: DAYS }),
    count: (it, _, action = "charge") => it.counts[action] ?? 0,
    create: (it, _, amount = 0, { action = "charge" } = {}) =>
      it.drafts.push({ action, amount, status: "requires_confirmation", settlement: null }),
    retrieve: (it, _, id) => (it.drafts[id - 1] ? { status: it.drafts[id - 1].status } : reject("unknown")),
    confirm(it, { settlement }, id) {
      const draft = it.drafts[id - 1];
      if (!draft) return reject("unknown");
      if (draft.status === "succeeded") return reject("duplicate");
      if (draft.status === "processing") return reject("in_progress");
      if (settlement) draft.settlement = { status: settlement, left: 10 * MINUTES };
      else perform(it, draft.action, draft.amount);
      draft.status = settlement ? "processing" : "succeeded";
      return { status: draft.status };
    },
  },
  timers(it) {
    const settle = (draft) => {
      draft.status = draft.settlement.status;
      draft.settlement = null;
      if (draft.status === "succeeded") perform(it, draft.action, draft.amount);
    };
    const processing = it.drafts.filter((draft) => draft.settlement);
    return [
      ...Object.entries(it.keys).map(([key, timer]) => ({ type: "key", timer, fire: () => delete it.keys[key] })),
      ...processing.map((draft) => ({ type: "payment", timer: draft.settlement, fire: () => settle(draft) })),
    ];
  },
};

/** `holds` has an amount for each promise, and otherwise the transaction's outcome. */
const account = {
  create: ({ values }) => ({ balance: values.balance, holds: {} }),
  field(it, name) {
    const promised = Object.values(it.holds).filter(Number.isInteger);
    const reserved = promised.reduce((sum, amount) => sum + Math.max(-amount, 0), 0);
    return { balance: it.balance, reserved, available: it.balance - reserved, inDoubt: promised.length }[name];
  },
  calls: {
    prepare(it, _, id, amount) {
      const hold = it.holds[id];
      if (typeof hold === "string") return reject(`already_${hold}`);
      if (hold !== undefined) return hold === amount ? undefined : reject("other_leg");
      it.holds[id] = account.field(it, "available") + amount >= 0 ? amount : "aborted";
      return it.holds[id] === amount ? undefined : reject("insufficient_funds");
    },
    commit(it, _, id) {
      if (Number.isInteger(it.holds[id])) [it.balance, it.holds[id]] = [it.balance + it.holds[id], "committed"];
      return it.holds[id] === "committed";
    },
    abort(it, _, id) {
      if (it.holds[id] !== "committed") it.holds[id] = "aborted";
      return it.holds[id] === "aborted";
    },
  },
};

export const KINDS = { lease, lockServer, row, resource, counter, provider, account };

/** Applies a request to its object in `state`, and returns the response: a `value` or a `code`. */
export function apply(model, state, { object, call, args }, context) {
  const unsupported = UNSUPPORTED.find((name) => args.length > 1 && args.at(-1)?.[name] !== undefined);
  if (unsupported) throw new Error(`The naive checker has no option \`${unsupported}\``);
  const declared = model.objects[object];
  const result = KINDS[declared.kind].calls[call](state.objects[object], { ...context, declared }, ...args);
  return result instanceof Rejection ? { code: result.code } : { value: result };
}
