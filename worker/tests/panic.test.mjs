// A panic takes the memory of every object in the process with it. None can be reached from
// outside. Should there be one all the same, the objects go on from what is on their disks. So they
// do when the platform stops the program in the middle.
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";

import { placesOf, start } from "../server.mjs";
import { assertNumbered, assertProblem, call, Lab, until } from "./support.mjs";

/**
 * The Worker, and two more addresses. At one the clock breaks while the program reads it, through the
 * program's own frames: that ends it as a panic does. After the other a lease's next write is cut off
 * with the program's frames on the stack, as by a limit of CPU time, which the local runtime has not.
 */
const BREAKABLE = `
import Worker, * as program from "./worker.mjs";
export * from "./worker.mjs";

const { now } = Date;
let cutsOff = false;
let hasPendingTask = false;
let newest;

export class LeaseAuthority extends program.LeaseAuthority {
  constructor(ctx, env) {
    const sql = Object.getPrototypeOf(ctx.storage.sql);
    sql.whole ??= sql.exec;
    sql.exec = function (statement, ...values) {
      if (cutsOff && /^(INSERT|UPDATE)/.test(statement)) {
        cutsOff = false;
        // Any call into the program queues a task.
        if (hasPendingTask) newest.object.alarm().catch(() => {});
        newest.ctx.abort("cut off for the test");
      }
      return this.whole(statement, ...values);
    };
    super(ctx, env);
    newest = { object: this, ctx };
  }
}

export default {
  async fetch(request, env, ctx) {
    if (request.url.includes("/cut-off")) {
      cutsOff = true;
      hasPendingTask = request.url.endsWith("?pending");
      return new Response();
    }
    if (!request.url.endsWith("/break")) return new Worker(ctx, env).fetch(request);
    Date.now = () => {
      // The runtime looks at it too, to write its log.
      if (!new Error().stack.includes("wasm")) return now();
      throw new WebAssembly.RuntimeError("broken for the test");
    };
    try {
      return await new Worker(ctx, env).fetch(new Request(new URL("/api/health", request.url)));
    } finally {
      Date.now = now;
    }
  },
};
`;

const folder = mkdtempSync(join(tmpdir(), "fencepost-panic-"));
let server;

before(async () => {
  cpSync(process.env.FENCEPOST_BUILD ?? placesOf().build, folder, { recursive: true });
  renameSync(join(folder, "index.js"), join(folder, "worker.mjs"));
  writeFileSync(join(folder, "index.js"), BREAKABLE);
  server = await start({ build: folder, dist: null });
});

after(async () => {
  await server?.stop();
  rmSync(folder, { recursive: true });
});

test("after a panic every object goes on from its disk", async () => {
  const lab = await Lab.create(server);
  const socket = await lab.socket();
  for (let token = 1; token < 5; token += 1) {
    const lease = `orders-${token % 2}`;
    const granted = await lab.acquire({ holder: "A" }, lease);
    assert.equal(granted.token, Math.ceil(token / 2), "the token goes on");
    assert.equal((await lab.ask(`leases/${lease}/release`, { token: granted.token })).outcome, "released");
    assertProblem(await call(server, "GET", "/break"), 500);
    const nBroken = () => server.log().split("the program ended").length - 1;
    await until(() => nBroken() === token, "the log to say that it broke");
  }
  const events = await lab.log();
  assertNumbered(events);
  assert.equal(events.filter((event) => event.kind === "lease_granted").length, 4);
  await socket.reaches(events.length);
});

test("a request that is open when the program ends is answered", async () => {
  const lab = await Lab.create(server);
  for (const account of ["a", "b"]) await lab.ask(`accounts/${account}/open`, { balance: 100 });
  await lab.call("PUT", "/delivery", { mode: "manual" });
  const legs = [
    { account: "a", delta: -1 },
    { account: "b", delta: 1 },
  ];
  let answer;
  const body = { legs, vote_within_ms: 60_000 };
  const asked = lab.call("POST", "/transactions/t/run", body).then((response) => (answer = response));
  const outbox = () => lab.call("GET", "/objects/transaction/t/outbox");
  await until(async () => (await outbox()).body.messages?.length === 2, "both to be asked");
  assert.equal(answer, undefined, "nobody has voted yet");
  assertProblem(await call(server, "GET", "/break"), 500);
  assertProblem(await asked, 500);
  // What it had begun is on its disk.
  await lab.call("PUT", "/delivery", { mode: "auto" });
  assert.equal((await lab.ask("transactions/t/run", body)).outcome, "committed");
});

for (const [title, path] of [
  ["after a call that was cut off in the middle the next one is served", "/cut-off"],
  ["a call that is terminated with a task pending does not hang the isolate", "/cut-off?pending"],
]) {
  test(title, async () => {
    const lab = await Lab.create(server);
    for (let token = 1; token < 4; token += 1) {
      assert.equal((await lab.acquire({ holder: "A" })).token, token);
      await call(server, "POST", path);
      assertProblem(await lab.call("POST", "/leases/orders/release", { token }), 500);
      assert.equal((await lab.ask("leases/orders/release", { token })).outcome, "released", "it was still held");
    }
    assertNumbered(await lab.log());
  });
}
