// A failed write is reported as a storage failure, whichever Durable Object it happens in.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { start } from "../server.mjs";
import { assertProblem, call, Lab, wrappedBuild } from "./support.mjs";

/** Wraps the Worker. POST /fail sets the error that every write throws. */
const WRAPPER = `
import Worker, * as program from "./worker.mjs";
export * from "./worker.mjs";

let failure = "";

export class Lab extends program.Lab {
  constructor(ctx, env) {
    const sql = Object.getPrototypeOf(ctx.storage.sql);
    sql.original ??= sql.exec;
    sql.exec = function (statement, ...values) {
      if (failure && /^(INSERT|UPDATE)/.test(statement)) throw new Error(failure);
      return this.original(statement, ...values);
    };
    super(ctx, env);
  }
}

export default {
  async fetch(request, env, ctx) {
    if (!request.url.endsWith("/fail")) return new Worker(ctx, env).fetch(request);
    failure = await request.text();
    return new Response();
  },
};
`;

const build = wrappedBuild(WRAPPER);
let server;

before(async () => {
  server = await start({ build, dist: null });
});

after(() => server?.stop());

for (const [error, status, detail] of [
  ["database or disk is full: SQLITE_FULL", 503, /disk or database is full/],
  ["disk I/O error: SQLITE_IOERR", 503, /^Storage failed, and/],
  ["internal error; reference = 1", 503, /check the server's log and its (free )?disk/],
  ["Exceeded allowed rows written in Durable Objects free tier.", 429, /UTC/],
]) {
  test(`the response explains "${error}"`, async () => {
    const lab = await Lab.create(server, { tracing: false });
    const add = { op: { type: "add", key: "k", amount: 1 } };
    await lab.ask("shards/s/apply", add);
    await call(server, "POST", "/fail", error);
    try {
      assertProblem(await lab.call("POST", "/shards/s/apply", add), status, detail);
      assertProblem(await lab.call("POST", "/shards/new/apply", add), status, detail);
      assertProblem(await call(server, "POST", "/api/labs"), status, detail);
      assertProblem(await call(server, "POST", "/api/rooms"), status, detail);
    } finally {
      await call(server, "POST", "/fail", "");
    }
    assert.equal((await lab.ask("shards/s/apply", add)).value, 2);
  });
}
