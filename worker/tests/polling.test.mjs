// Rooms and labs over HTTP long polling.

import assert from "node:assert/strict";
import { test } from "node:test";

import { evict } from "./eviction.mjs";
import { PollingClient } from "./polling-client.mjs";
import { Lab, assertNumbered, assertProblem, call, serverForTests } from "./support.mjs";

const holder = serverForTests();
const QUESTION = { lesson: "the-fence", variant: "per-key", step: 4, question: { id: "stale", n_answers: 3 } };
const FIRST_ROUND = 1;
const vote = (answer) => ({ cast: { round: FIRST_ROUND, answer } });

async function openRoom() {
  const { code, key } = (await call(holder.server, "POST", "/api/rooms")).body;
  const join = (greeting) => PollingClient.join(holder.server, code, greeting);
  const rejoin = (client) => join({ secret: client.seated.secret, is_mine: true });
  return { code, key, join, rejoin, presenter: await join({ key }) };
}

test("a polling attendee's identity and vote survive eviction", async () => {
  const { code, join, rejoin, presenter } = await openRoom();
  const attendee = await join();
  await Promise.all([attendee.until((room) => room.poll), presenter.show(QUESTION)]);
  await attendee.send(vote(2));
  await evict(holder.server, "Room", code);

  assert.equal((await attendee.send(vote(0))).close_code, 1012);
  assert.equal((await attendee.poll()).close_code, 1012);
  const again = await rejoin(attendee);
  assert.deepEqual([again.seated.seat, again.seated.answer], [attendee.seated.seat, 2]);
  await (await rejoin(presenter)).send({ close_round: FIRST_ROUND });
  await again.until((room) => room.poll.split);
  assert.deepEqual(again.room.poll.split, [0, 0, 1]);
});

test("a repeated poll loses nothing, and a repeated send has no effect", async () => {
  const { key, join, presenter } = await openRoom();
  const remote = await join({ key });
  await presenter.show(QUESTION);
  await remote.send({ press: "next" }, 1);
  await remote.send({ press: "next" }, 1);
  await remote.send({ press: "back" }, 2);
  const lost = await presenter.request("GET", `&after=${presenter.after}`);
  assert.deepEqual(await presenter.poll(), lost);
  assert.deepEqual(
    presenter.received.flatMap(({ press }) => press ?? []),
    ["next", "back"],
  );
  assert.deepEqual((await presenter.poll(20)).messages, []);
});

test("a replaced polling connection is fenced, and leaving is reported at once", async () => {
  const { join, rejoin, presenter } = await openRoom();
  await presenter.show(QUESTION);
  const stale = await join();
  const current = await rejoin(stale);
  await stale.send(vote(1));
  assert.equal((await stale.poll()).close_code, 4409);
  await stale.leave();
  await presenter.poll();
  assert.deepEqual([presenter.room.n_present, presenter.room.poll.n_voted], [2, 0]);
  await current.leave();
  await presenter.until((room) => room.n_present === 1);
});

test("a room rejects bad polling requests, and a connection over its limit", async () => {
  const { code, join, presenter } = await openRoom();
  const get = (path) => call(holder.server, "GET", path);
  assertProblem(await get(`/api/rooms/${code}/messages`), 400, /`connection` is missing/);
  assertProblem(await get(`${presenter.path}&wait_ms=25001`), 400, /0 to 25000/);
  assertProblem(await get("/api/rooms/aaaaaa/messages?connection=a"), 404);
  assert.equal((await join("hello")).closeCode, 1008);

  await presenter.leave();
  const attendees = [];
  while (attendees.length < 200) attendees.push(...(await Promise.all(Array.from({ length: 20 }, () => join()))));
  assert.ok(attendees.every((attendee) => attendee.seated));
  assert.equal((await join()).closeCode, 4429);
  await attendees[0].leave();
  assert.ok((await join()).seated);
});

test("a lab's long poll ends on an event, a timeout or deletion", { timeout: 20_000 }, async () => {
  const lab = await Lab.create(holder.server);
  const { view, last_seq: start } = await lab.inspect();
  const poll = (after, waitMs) => new Lab(holder.server, view).call("GET", `/events?after=${after}&wait_ms=${waitMs}`);
  assertProblem(await poll(start, 25_001), 400, /0 to 25000/);
  await evict(holder.server, "Lab", lab.id);

  const held = poll(start, 25_000);
  assert.deepEqual((await poll(start, 50)).body.events, []);
  await lab.acquire({ holder: "A" });
  const { events } = (await held).body;
  assert.ok(events.length > 0);
  assertNumbered(events, start + 1);
  assert.deepEqual((await poll(start, 25_000)).body.events[0], events[0], "a backlog needs no wait");

  const { last_seq: end } = await lab.inspect();
  const last = poll(end, 25_000);
  await poll(end, 50);
  await lab.call("DELETE", "");
  assertProblem(await last, 404);
});
