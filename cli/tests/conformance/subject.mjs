// The class that both Workers run. A probe gets the Durable Object's `ctx`, `env`, `storage` and `sql`.

import { DurableObject } from "cloudflare:workers";

import { CAUGHT } from "./probes/caught.mjs";
import { LANGUAGE } from "./probes/language.mjs";
import { RPC } from "./probes/rpc.mjs";
import { SQL } from "./probes/sql.mjs";
import { STORAGE } from "./probes/storage.mjs";
import { TIME } from "./probes/time.mjs";
import { UNSUPPORTED } from "./probes/unsupported.mjs";

export const SUPPORTED = { ...LANGUAGE, ...RPC, ...SQL, ...STORAGE, ...TIME };

/** These have no counterpart on plain workerd. */
const FAULTS = {
  "a lost connection": ({ env }) =>
    env.ACCOUNT.getByName("unreachable")
      .echo()
      .catch((error) => ({ ...error })),
  "a global counter": () => (globalThis.counter = (globalThis.counter ?? 0) + 1),
};

export class Subject extends DurableObject {
  #alarm = Promise.withResolvers();

  async probe({ name, resets }) {
    const { ctx, env } = this;
    const onAlarm = (handler) => this.#alarm.resolve(handler);
    const scope = { ctx, env, storage: ctx.storage, sql: ctx.storage.sql, onAlarm };
    if (!(name in UNSUPPORTED)) return (SUPPORTED[name] ?? CAUGHT[name] ?? FAULTS[name])(scope);
    try {
      await UNSUPPORTED[name](scope);
    } catch {
      if (resets) ctx.abort();
    }
  }

  async alarm(info) {
    return (await this.#alarm.promise)(info);
  }
}
