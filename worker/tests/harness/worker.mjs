// Wraps the built Worker for server.mjs in this folder: adds network latency and clock skew, and
// serves `POST /api/labs/LAB/evict`, which evicts the lab and its idle objects.

import { DurableObject, WorkerEntrypoint, env as bindings } from "cloudflare:workers";
import unsafe from "workerd:unsafe";

import Gateway from "./index.js";

const { clientMs, hopMs, firstUseMs, skewMs } = bindings.CONDITIONS;

const realNow = Date.now;
Date.now = () => realNow() + skewMs;

async function delay([min, max]) {
  if (max > 0) await scheduler.wait(min + Math.random() * (max - min));
}

/** Delays both the request and its response or error. */
async function roundTrip(oneWayMs, call) {
  await delay(oneWayMs);
  try {
    return await call();
  } finally {
    await delay(oneWayMs);
  }
}

/** Names that this isolate has called. Cloudflare takes longer to resolve a name the first time. */
const resolved = new Set();

function slowStub(stub) {
  return {
    async ask(...args) {
      const id = String(stub.id);
      if (!resolved.has(id)) await delay(firstUseMs);
      resolved.add(id);
      return roundTrip(hopMs, () => stub.ask(...args));
    },
  };
}

/** Returns the bindings with latency added to every call to a Durable Object. */
function withLatency(env) {
  const slow = { ...env };
  for (const [name, namespace] of Object.entries(env)) {
    if (namespace.constructor.name !== "DurableObjectNamespace") continue;
    slow[name] = {
      // workers-rs identifies a binding by its constructor's name.
      constructor: namespace.constructor,
      idFromName: (key) => namespace.idFromName(key),
      idFromString: (id) => namespace.idFromString(id),
      get: (id) => slowStub(namespace.get(id)),
      getByName: (key) => slowStub(namespace.getByName(key)),
    };
  }
  return slow;
}

/** Wraps a Durable Object class. WebSockets are not forwarded, because scripts use none. */
export function wrap(Class) {
  return class extends DurableObject {
    #object;
    #inFlight = 0;

    constructor(ctx, env) {
      super(ctx, env);
      // The runtime schedules alarms by the real clock.
      const setAlarm = ctx.storage.setAlarm.bind(ctx.storage);
      const getAlarm = ctx.storage.getAlarm.bind(ctx.storage);
      if (skewMs !== 0) {
        ctx.storage.setAlarm = (time) => setAlarm(Number(time) - skewMs);
        ctx.storage.getAlarm = async () => {
          const time = await getAlarm();
          return time === null ? null : time + skewMs;
        };
      }
      const waitUntil = ctx.waitUntil.bind(ctx);
      ctx.waitUntil = (promise) => waitUntil(this.#track(promise));
      this.#object = new Class(ctx, withLatency(env));
    }

    async #track(promise) {
      this.#inFlight += 1;
      try {
        return await promise;
      } finally {
        this.#inFlight -= 1;
      }
    }

    isIdle() {
      return this.#inFlight === 0;
    }

    ask(...args) {
      return this.#track(this.#object.ask(...args));
    }

    alarm() {
      return this.#track(this.#object.alarm());
    }
  };
}

export default class extends WorkerEntrypoint {
  async fetch(request) {
    const gateway = new Gateway(this.ctx, withLatency(this.env));
    if (!request.url.endsWith("/evict")) return roundTrip(clientMs, () => gateway.fetch(request));

    const response = await gateway.fetch(new Request(request.url.replace(/\/evict$/, "")));
    const { lab, objects } = await response.json();
    const namespaceOf = (kind) => this.env[kind === "database" ? "SQL_DATABASES" : `${kind.toUpperCase()}S`];
    const stubs = objects.map(({ kind, name }) => namespaceOf(kind).getByName(`${lab}/${kind}/${name}`));
    let evicted = 0;
    for (const stub of [...stubs, this.env.LABS.getByName(lab)]) {
      if (!(await stub.isIdle())) continue;
      await unsafe.evict(stub, { webSockets: "hibernate" });
      evicted += 1;
    }
    return Response.json({ evicted });
  }
}
