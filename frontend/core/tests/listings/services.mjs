// What the lessons' listings call. `send(operation, object, fields)` returns the logged reply.

export const TTL = 30_000;

export class RequestError extends Error {
  constructor(code) {
    super(code);
    this.code = code;
  }
}

/** Returns the reply if it has one of these outcomes, and throws otherwise. */
export function accepted(reply, ...outcomes) {
  if (!outcomes.includes(reply.outcome)) throw new RequestError(reply.outcome);
  return reply;
}

/** One key of a resource. `get` and `put` return a rejection instead of throwing it. */
export function store(send, name, defaultKey) {
  const get = async () => accepted(await send("read", name, { key: defaultKey, token: null }), "value");
  const put = (value, { token = 0, key = defaultKey, id, amount, if: version } = {}) =>
    send("write", name, {
      key,
      value,
      token: Number(token),
      write_id: id,
      if_version: version,
      operation: amount && `add ${amount}`,
    });
  return {
    get,
    put,
    claim: async (token) => accepted(await send("claim", name, { token: Number(token) }), "claimed"),
    read: async () => (await get()).value ?? 0,
    write: async (value, options) => accepted(await put(value, options), "applied", "duplicate"),
  };
}

/** A model's `resource`, as lessons/function/fencepost.d.ts declares it. */
export const resource = (send, name) => ({
  claim: store(send, name).claim,
  async read(key) {
    const { value, version } = await store(send, name, key).get();
    return { value: value ?? 0, version };
  },
  async write(key, value, { token = 0, key: write_id, version: if_version, operation } = {}) {
    const reply = await send("write", name, { key, value, token, write_id, if_version, operation });
    accepted(reply, "applied", "duplicate");
  },
});

/** The same key, for compare-and-swap. */
export const versioned = ({ get, put }) => ({
  read: () => get().then(({ value, version }) => ({ old: value ?? 0, version })),
  write: async (value, options) => (await put(value, options)).outcome === "applied",
});

/** A shard whose `add` takes an amount, after an optional idempotency key. */
export const shard = (send, name) => ({
  add: async (...all) =>
    accepted(await send("apply", name, { amount: all.at(-1), op_id: all.at(-2) }), "applied", "duplicate"),
});

/** The names that most listings share, for a call that starts at `events[start]`. */
export function services(send, events, start) {
  const keyOf = ({ operation, to, body }) => (operation === "run" ? to.split("/")[1] : (body?.write_id ?? body?.op_id));
  // The caller chooses an operation's ID, so it comes from the log.
  const id = events.slice(start).map(keyOf).find(Boolean) ?? "an ID";
  const acquire = async (ttl) => {
    const reply = await send("acquire", null, { ttl_ms: ttl });
    return reply.outcome === "granted" ? reply.token : acquire(ttl);
  };
  return {
    TTL,
    SECONDS: 1_000,
    MINUTES: 60_000,
    id,
    randomId: () => (events.slice(0, start).map(keyOf).includes(id) ? "a new ID" : id),
    client: events[start].client,
    earlier: events.slice(0, start),
    sleep() {},
    setInterval() {},
    clearInterval() {},
    ledger: store(send, "ledger", "balance"),
    lock: {
      acquire,
      renew: async (token) => accepted(await send("renew", null, { token, ttl_ms: TTL }), "granted").token,
      release: (token) => send("release", null, { token: Number(token) }),
    },
  };
}
