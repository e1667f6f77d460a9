// Injects a fault into one of a caller's requests.
//
// A fault replaces that request. `send` performs it, and `stall` waits until the schedule resumes the caller.

const never = () => new Promise(() => {});

/** A late statement still reaches the server before its connection's close, unless the server has timed out. */
function beforeClosing(connection, send) {
  const { release } = connection;
  Object.assign(connection, { release() {}, off() {} });
  return () => Promise.allSettled([send()]).then(() => release(true));
}

export const FAULTS = {
  /** A pause inside `compute` is a pause before the next request. */
  async "pauses before"({ send, stall }) {
    await stall();
    return send();
  },
  async "gets a delayed reply to"({ send, stall }) {
    const reply = await send();
    await stall();
    return reply;
  },
  async "is killed after"({ send, kill, connection }) {
    await send();
    connection?.release(true);
    return kill();
  },
  async "loses the reply to"({ send }) {
    await send();
    throw new Error("injected: the reply was lost");
  },
  async "times out before the late arrival of"({ send, arriveLate, connection }) {
    arriveLate(connection ? beforeClosing(connection, send) : send);
    throw new Error("injected: the request timed out");
  },
};

export const PAUSE = "pauses before";
export const SLOW_COMMIT = "commits slowly at";

/**
 * Keeps a statement uncommitted, so that another one overlaps it. Only a row lock protects against that.
 * The caller continues after the one that it blocked, or the two would race and the schedule could not be repeated.
 */
async function commitSlowly({ service, connection: own, args, send, stall }, pool) {
  if (service !== "db" || own) return send();
  const connection = await pool.connect();
  let overlapping;
  try {
    await connection.query("BEGIN");
    const result = await connection.query(...args);
    ({ overlapping } = await stall());
    return result;
  } finally {
    await connection.query("COMMIT").finally(() => connection.release());
    await overlapping;
  }
}

/** Clients that pass their request number `step`, counted from 1, to `replace`. */
export function intercept({ db, redis, notify, worker }, step, replace) {
  let count = 0;
  const wrap =
    (service, request, connection) =>
    (...args) => {
      const send = () => request(...args);
      return ++count === step ? replace({ service, connection, args, send }) : send();
    };
  const connect = async () => {
    const client = await db.connect();
    const [on, off, query] = [client.on, client.off, client.query].map((method) => method.bind(client));
    const connection = { on, off, release: client.release };
    return Object.assign(connection, { query: wrap("db", query, connection) });
  };
  return {
    db: { query: wrap("db", db.query.bind(db)), connect },
    redis: { call: wrap("redis", redis.call.bind(redis)) },
    notify: wrap("receiver", notify),
    worker: wrap("worker", worker),
  };
}

/**
 * Runs `attempt(clients)` until it stalls or ends. `isHit` says whether it made request number `step`, `resume` lets
 * it finish, and `deliver` performs a request that is still in the network.
 */
export async function startWithFault(world, attempt, fault, step) {
  const [stalled, resumed, killed] = Array.from({ length: 3 }, () => Promise.withResolvers());
  const call = { isHit: false, deliver() {} };
  const controls = {
    stall() {
      stalled.resolve();
      return resumed.promise;
    },
    kill() {
      killed.resolve();
      return never();
    },
    arriveLate(send) {
      call.deliver = send;
    },
  };
  const inject = fault === SLOW_COMMIT ? commitSlowly : FAULTS[fault];
  const clients = intercept(world.clients, step, (request) => {
    call.isHit = true;
    return inject({ ...request, ...controls }, world.db);
  });
  const ended = Promise.race([attempt(clients), killed.promise]);
  call.resume = (overlapping) => {
    resumed.resolve({ overlapping });
    return ended;
  };
  await Promise.race([stalled.promise, ended]);
  return call;
}
