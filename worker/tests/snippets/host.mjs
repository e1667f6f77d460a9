// Runs on workerd: a Durable Object that runs snippet classes on its own storage, and injects crashes.

import { DurableObject } from "cloudflare:workers";

import { define } from "./snippets.js";

/** Alarms are stored a day late, so that they fire only when a test asks. */
const ALARM_DELAY_MS = 86_400_000;

export class Host extends DurableObject {
  /** The writes and outgoing calls of the current request. Each is a crash point. */
  #effects = 0;
  #crash;
  #crashing;
  #alarmsSet = 0;
  #hasRealAlarms = false;
  #hasRealTimers = false;
  /** By default a timer never fires, so a slow test machine can't cause a timeout. */
  #snippets = define({ wait: (ms) => (this.#hasRealTimers ? scheduler.wait(ms) : new Promise(() => {})) });

  /** Names have the form `VERSION/CLASS+CLASS/ID`. The first class with a method handles it. */
  #method(name) {
    const [version, classes] = this.ctx.id.name.split("/");
    const type = classes.split("+").map((each, index) => this.#snippets[index === 0 ? version : "fixed"][each]);
    const snippet = new (type.find(({ prototype }) => name in prototype))(this.ctx, this.#bindings());
    snippet.ctx = { id: this.ctx.id, storage: this.#storage() };
    return snippet[name].bind(snippet);
  }

  /**
   * Makes `action` a crash point, of one of three kinds:
   *
   * - `rollback`: the crash loses the current batch of writes.
   * - `commit`: the crash follows the commit of that batch.
   * - `throw`: the action throws, as a write above the size limit does. Earlier writes still commit.
   */
  #effect(action, { canThrow = true } = {}) {
    return (...args) => {
      const kind = this.#crash?.kind;
      if (kind === "throw" && !canThrow) return action(...args);
      if (++this.#effects !== this.#crash?.after) return action(...args);
      if (kind === "throw") throw new Error("injected exception");
      const result = action(...args);
      const abort = () => this.ctx.abort("injected crash");
      if (kind === "rollback") abort();
      this.#crashing = Promise.allSettled([result])
        .then(() => this.ctx.storage.sync())
        .then(abort);
      return result instanceof Promise ? this.#crashing : result;
    };
  }

  #storage() {
    const { storage } = this.ctx;
    const { kv } = storage;
    const setAlarm = (time) => {
      this.#alarmsSet += 1;
      return storage.setAlarm(this.#hasRealAlarms ? Math.min(time, Date.now() + 20) : time + ALARM_DELAY_MS);
    };
    return {
      kv: {
        get: (key) => kv.get(key),
        list: (options) => kv.list(options),
        put: this.#effect((key, value) => kv.put(key, value)),
        delete: this.#effect((key) => kv.delete(key)),
      },
      getAlarm: () => storage.getAlarm(),
      // An alarm has no size limit. A storage failure resets the object, which is a crash.
      setAlarm: this.#effect(setAlarm, { canThrow: false }),
      deleteAlarm: this.#effect(() => storage.deleteAlarm(), { canThrow: false }),
      deleteAll: () => storage.deleteAll(),
      transactionSync: (action) => storage.transactionSync(action),
    };
  }

  #bindings() {
    const { BUCKET, HOST } = this.env;
    const owner = this.ctx.id.name;
    const send = async (...message) => {
      const response = await fetch("http://service.test", { method: "POST", body: JSON.stringify([owner, message]) });
      if (!response.ok) throw new Error("unreachable");
      return response.json();
    };
    const remote = (...address) => this.#effect((...args) => send(...address, ...args));
    const coordinator = (name) => HOST.getByName(`fixed/AlarmFirst/${owner}/${name}`);
    return {
      AUDIT: { record: remote("record") },
      ACCOUNT: {
        getByName: (name) =>
          Object.fromEntries(["prepare", "commit", "abort"].map((method) => [method, remote(method, name)])),
      },
      COORDINATOR: {
        getByName: (name) => ({ run: this.#effect(async (...args) => coordinator(name).call("run", args)) }),
      },
      BUCKET: {
        get: (key) => BUCKET.get(`${owner}/${key}`),
        put: this.#effect(async (key, body, options) => {
          if ((await send("put", body)) === "rate limited") throw new Error("put: Too many requests. (10058)");
          return BUCKET.put(`${owner}/${key}`, body, options);
        }),
      },
    };
  }

  async call(method, args, crash) {
    this.#effects = 0;
    this.#crash = crash;
    const result = await (method === "alarm" ? this.#fireAlarm() : this.#method(method)(...args));
    await this.#crashing;
    return result;
  }

  /** Whether the last call reached its crash point. The snippet may have caught the exception. */
  hasFailed() {
    return this.#effects >= this.#crash.after;
  }

  /** Like the runtime, this keeps the alarm until its handler returns. */
  async #fireAlarm() {
    if ((await this.ctx.storage.getAlarm()) === null) return false;
    const before = this.#alarmsSet;
    await this.alarm();
    if (this.#alarmsSet === before) await this.ctx.storage.deleteAlarm();
    return true;
  }

  alarm() {
    return this.#method("alarm")();
  }

  /** Lets the runtime fire alarms, after at most 20 ms. */
  useRealAlarms() {
    this.#hasRealAlarms = true;
  }

  useRealTimers() {
    this.#hasRealTimers = true;
  }

  seed(rows) {
    for (const [key, value] of Object.entries(rows)) this.ctx.storage.kv.put(key, value);
  }

  async state() {
    return { ...Object.fromEntries(this.ctx.storage.kv.list()), alarm: await this.ctx.storage.getAlarm() };
  }
}

const SPECIAL = { "#undefined": undefined, "#NaN": NaN, "#Infinity": Infinity };
const revive = (_, value) => (typeof value === "string" && Object.hasOwn(SPECIAL, value) ? SPECIAL[value] : value);

export default {
  async fetch(request, { HOST }) {
    const [name, method, args] = JSON.parse(await request.text(), revive);
    try {
      return Response.json({ result: await HOST.getByName(name)[method](...args) });
    } catch (error) {
      return Response.json({ error: String(error) });
    }
  },
};
