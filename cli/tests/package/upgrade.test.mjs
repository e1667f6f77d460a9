// What release 0.2.1 left in a data folder and in an account upgrades as the changelog says. See stored/record.mjs.

import assert from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { changeAll } from "../../../worker/tests/databases.mjs";
import { joinRoom } from "../../../worker/tests/room-client.mjs";
import stored from "../stored/0.2.1/data.json" with { type: "json" };
import released from "../stored/0.2.1/worker.json" with { type: "json" };
import { setUp, settings } from "./deploy-support.mjs";
import { Computer, IS_WINDOWS, LIMIT, createLab, readableByOthers, request, stop } from "./support.mjs";

const STORED_CODE = "correct-horse";

/** Copies the fixture. Its lab was last used just now, so that it has not expired. Its room keeps its real age. */
function copyData(folder) {
  cpSync(join(import.meta.dirname, "../stored/0.2.1/data"), folder, {
    recursive: true,
    filter: (path) => !path.endsWith(".DS_Store"),
  });
  changeAll(folder, "Lab", `UPDATE lab SET about = json_set(about, '$.active_at_ms', ${Date.now()})`);
}

async function assertKept(server) {
  const { lab, events, room } = stored;
  assert.deepEqual((await request(server, `/api/labs/${lab}/events?limit=${events.length}`)).events, events);
  const body = JSON.stringify({ lease: "orders", token: 1, key: "balance", value: 130 });
  const written = await request(server, `/api/labs/${lab}/resources/ledger/write`, { method: "POST", body });
  assert.equal(written.outcome, "applied");
  const host = await joinRoom(server.url, room.code, { key: room.key });
  assert.deepEqual(await host.ask("get_plan", "plan"), room.plan);
  assert.deepEqual(await host.ask("get_results", "results"), room.results);
  host.close();
  assert.deepEqual(
    [(await createLab(server, "wrong")).status, (await createLab(server, STORED_CODE)).status],
    [401, 201],
  );
}

test("a data folder of 0.2.1 needs its settings once, and keeps them with its labs and rooms", LIMIT, async (t) => {
  const computer = new Computer(t);
  const folder = join(computer.home, ".fencepost");
  copyData(folder);
  await computer.fails("--port 0", /Give them once more:\n.*FENCEPOST_ACCESS_CODE.*\n.*--budget N or --no-budget\n$/);
  await stop(await computer.serve(["--budget", "50000"], { FENCEPOST_ACCESS_CODE: STORED_CODE }));
  assert.ok(!existsSync(join(folder, "fencepost-controls")));
  if (!IS_WINDOWS) assert.deepEqual(readableByOthers(folder), []);

  const server = await computer.serve();
  await assertKept(server);
  assert.equal((await request(server, "/api/usage")).budget, 50_000);
});

test("a deployment of 0.2.1 upgrades without a question, and gets a budget and no logs", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.addDatabase("fencepost");
  cloudflare.workers.set("fencepost", structuredClone(released));
  copyData(cloudflare.storage("fencepost"));
  const before = settings(cloudflare, "fencepost");

  const { stdout } = await computer.run("deploy");
  assert.match(stdout, /Daily budget +not set -> 80000[^]*Logs +on -> off[^]*Smoke test passed/);
  assert.deepEqual(settings(cloudflare, "fencepost"), { ...before, budget: "80000", logs: false });
  await assertKept(await cloudflare.runtime("fencepost"));

  await computer.run("deploy --logs --no-budget");
  assert.doesNotMatch((await computer.run("deploy --dry-run")).stdout, / -> /, "this version's choices are kept");
});
