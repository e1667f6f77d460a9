// An idle room keeps its plan and votes, and only stops admitting attendees. Its key deletes it.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";

import WebSocket from "ws";

import { start } from "../server.mjs";
import { changeAll } from "./databases.mjs";
import { PollingClient } from "./polling-client.mjs";
import { joinRoom, questionStop } from "./room-client.mjs";
import { assertProblem, call, until } from "./support.mjs";

const WITH_CODE = { "fencepost-access-token": "correct-horse" };
const PLAN = { title: "Three weeks ahead", stops: [questionStop("Is a lease enough?")] };
const DAY_MS = 86_400_000;

async function startServer(t, vars) {
  const options = { build: process.env.FENCEPOST_BUILD, dist: null };
  const server = await start({ ...options, vars: { ACCESS_CODE: "correct-horse", ...vars } });
  t.after(() => server.stop());
  return server;
}

const openRoom = async (server) => (await call(server, "POST", "/api/rooms", undefined, WITH_CODE)).body;
const statusOf = async (server, code) => (await call(server, "GET", `/api/rooms/${code}`)).status;
const labStatus = async (server, code) =>
  (await call(server, "POST", "/api/labs", undefined, { "fencepost-room-token": code })).status;

/** Joins as an attendee. Returns the socket, and a promise of its close code. */
async function connect(server, code) {
  const socket = new WebSocket(`${server.url.replace("http", "ws")}/api/rooms/${code}/socket`);
  await once(socket, "open");
  const closed = once(socket, "close").then(([closeCode]) => closeCode);
  socket.send("{}");
  return { socket, closed };
}

/** Makes every room this much older, while the server is stopped. Their alarms stay as they are. */
async function age(server, ms) {
  await server.kill();
  const older = `json_set(about, '$.active_at_ms', (about ->> 'active_at_ms') - ${ms})`;
  changeAll(server.persist, "Room", `UPDATE room SET about = ${older}`);
}

test("expiry deletes an empty room, and only closes one with a plan or votes", async (t) => {
  const server = await startServer(t, { LAB_IDLE_MS: "8000" });
  const [planned, voted] = [await openRoom(server), await openRoom(server)];
  const author = await joinRoom(server.url, planned.code, { key: planned.key });
  const plan = await author.ask({ set_plan: { version: 0, plan: PLAN } }, "plan");
  const [host, attendee] = [
    await joinRoom(server.url, voted.code, { key: voted.key }),
    await joinRoom(server.url, voted.code),
  ];
  await host.go({ aside: PLAN.stops[0] });
  await attendee.ask({ cast: { round: host.room.workshop.round, answer: 1 } }, "counted");
  const results = await host.ask("get_results", "results");
  // Its alarm is the last to fire.
  const empty = await openRoom(server);

  await age(server, 16 * DAY_MS);
  await server.restart();
  await until(async () => (await statusOf(server, empty.code)) === 404, "the empty room to be deleted");
  for (const { code } of [planned, voted]) {
    assert.equal(await statusOf(server, code), 200);
    assert.equal(await (await connect(server, code)).closed, 4403);
    assert.equal(await labStatus(server, code), 401);
  }

  const returned = await joinRoom(server.url, planned.code, { key: planned.key });
  assert.deepEqual(await returned.ask("get_plan", "plan"), plan);
  assert.deepEqual(
    await (await joinRoom(server.url, voted.code, { key: voted.key })).ask("get_results", "results"),
    results,
  );
  await joinRoom(server.url, planned.code);
  assert.equal(await labStatus(server, planned.code), 201);

  await returned.ask({ set_plan: { version: plan.version, plan: { title: "", stops: [] } } }, "plan");
  await server.kill();
  await server.restart();
  await until(async () => (await statusOf(server, planned.code)) === 404, "the emptied room to be deleted");
});

test("a room with a plan admits attendees for two weeks before its presenter returns", async (t) => {
  const server = await startServer(t);
  const { code, key } = await openRoom(server);
  await (await joinRoom(server.url, code, { key })).ask({ set_plan: { version: 0, plan: PLAN } }, "plan");
  await age(server, 14 * DAY_MS);
  await server.restart();
  assert.equal(await labStatus(server, code), 201);
  assert.equal((await joinRoom(server.url, code)).room.workshop.n_stops, 1);
});

test("only the room's key deletes it, and its attendees are disconnected", async (t) => {
  const server = await startServer(t);
  const [{ code, key }, other] = [await openRoom(server), await openRoom(server)];
  await (await joinRoom(server.url, code, { key })).ask({ set_plan: { version: 0, plan: PLAN } }, "plan");
  const attendee = await connect(server, code);
  await once(attendee.socket, "message");
  const polling = await PollingClient.join(server, code);
  const remove = (headers) => call(server, "DELETE", `/api/rooms/${code}`, undefined, headers);

  for (const headers of [{}, WITH_CODE, { "fencepost-key-token": other.key }]) {
    assert.equal(assertProblem(await remove(headers), 403).type, "urn:fencepost:problem:room-key");
  }
  assert.deepEqual((await remove({ "fencepost-key-token": key })).body, { outcome: "forgotten" });
  assert.equal(await attendee.closed, 4404);
  assertProblem(await call(server, "GET", polling.path), 404);
  assertProblem(await remove({ "fencepost-key-token": key }), 404);
  await server.restart();
  assert.deepEqual([await statusOf(server, code), await statusOf(server, other.code)], [404, 200]);
});
