// Runs a probe on plain workerd. Without a probe, it lists the probes and the API.

import * as durableObjects from "cloudflare:durable-objects";
import * as workers from "cloudflare:workers";

import { CAUGHT } from "./probes/caught.mjs";
import { UNSUPPORTED } from "./probes/unsupported.mjs";
import { Subject as Probed, SUPPORTED } from "./subject.mjs";

export class Account extends workers.DurableObject {
  echo(argument) {
    return { account: this.ctx.id.name, argument: argument ?? null };
  }

  fail() {
    throw new Error("failed");
  }
}

export class Subject extends Probed {
  members() {
    const { ctx, env } = this;
    const { storage } = ctx;
    const { kv, sql } = storage;
    return storage.transaction(async (transaction) => {
      const api = [ctx, ctx.id, storage, transaction, kv, sql, sql.exec("SELECT 1"), env.ACCOUNT, Temporal.Now];
      const prototypes = api.map(Object.getPrototypeOf).filter((prototype) => prototype !== Object.prototype);
      const exported = [workers, durableObjects].flatMap((module) => Object.keys(module));
      return [...exported, ...[...api, ...prototypes].flatMap(Object.getOwnPropertyNames)];
    });
  }
}

export default {
  async fetch(request, env) {
    const probe = await request.json();
    const subject = env.SUBJECT.getByName(probe?.name ?? "members");
    if (probe) {
      const response = await subject.probe(probe).then(
        (returned) => ({ returned }),
        (error) => ({ threw: String(error) }),
      );
      return Response.json(response);
    }
    const [supported, unsupported, caught] = [SUPPORTED, UNSUPPORTED, CAUGHT].map(Object.keys);
    return Response.json({ supported, unsupported, caught, members: await subject.members() });
  },
};
