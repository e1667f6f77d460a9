// A room: who sits where, who may say what, and what all of them are told.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";

import WebSocket from "ws";

import { cast, isAtLesson, report } from "./room-client.mjs";
import { assertProblem, call, serverForTests, until } from "./support.mjs";

const holder = serverForTests();

/** A room, with who has opened it. */
class TestRoom {
  static async open() {
    const answer = await call(holder.server, "POST", "/api/rooms");
    assert.equal(answer.status, 201, answer.text);
    return Object.assign(new TestRoom(), answer.body);
  }

  async inspect() {
    return (await call(holder.server, "GET", `/api/rooms/${this.code}`)).body;
  }

  /** Sits down, and waits until the room has said where it is. */
  async sit(how = {}) {
    const ws = new WebSocket(`${holder.server.url.replace("http", "ws")}/api/rooms/${this.code}/socket`);
    const seat = Object.assign(new TestSeat(), { ws, heard: [], refused: [], uncounted: [], pressed: [], closed: null });
    ws.on("message", (text) => seat.hear(JSON.parse(text)));
    ws.on("close", (code) => (seat.closed = code));
    await once(ws, "open");
    ws.send(JSON.stringify(how));
    await until(() => seat.room || seat.closed, "a seat");
    return seat;
  }

  lead(how = {}) {
    return this.sit({ key: this.key, ...how });
  }
}

class TestSeat {
  hear({ seated, room, refused, not_counted: uncounted, press }) {
    if (seated) Object.assign(this, seated);
    if (room) this.room = room;
    if (refused) this.refused.push(refused);
    if (uncounted) this.uncounted.push(uncounted);
    if (press) this.pressed.push(press);
  }

  say(said) {
    this.ws.send(JSON.stringify(said));
  }

  /** Opens the position's lesson, if necessary, and reports the position. */
  async show(position) {
    if (!isAtLesson(this.room, position)) {
      this.say({ go: { visit: this.room.workshop.visit, to: { lesson: position.lesson } } });
      await until(() => isAtLesson(this.room, position), "the lesson");
    }
    this.say(report(this.room, position));
  }

  async isNotCounted(answer) {
    const vote = cast(this.room, answer);
    this.say(vote);
    await until(() => this.uncounted.length, `a rejection of ${JSON.stringify(vote)}`);
    assert.deepEqual(this.uncounted.pop(), vote.cast);
  }

  async isRefused(said, why) {
    const n = this.refused.length;
    this.say(said);
    await until(() => this.refused.length > n, `a refusal of ${JSON.stringify(said)}`);
    assert.match(this.refused.at(-1), why);
  }
}

const shown = (step, question) => ({
  lesson: "the-fence",
  variant: "per-key",
  step,
  question: question && { id: question, n_answers: 3 },
});

test("everybody sees where the driver is, also who comes late", async () => {
  const room = await TestRoom.open();
  assert.match(room.code, /^[a-hjkmnp-z]{6}$/);
  const leader = await room.lead();
  const early = await room.sit();
  assert.deepEqual([leader.leads, early.leads], [true, false]);
  assert.notEqual(leader.name, early.name);
  await leader.show(shown(3));
  await until(() => early.room.shown?.step === 3, "the driver's step");
  const late = await room.sit();
  assert.equal(late.room.shown.step, 3);
  assert.equal(late.room.driver, leader.seat);
  await until(() => leader.room.n_present === 3, "three people");
  late.ws.close();
  await until(() => leader.room.n_present === 2, "two people");
  assert.equal((await room.inspect()).shown.lesson, "the-fence");
});

test("results are hidden until voting closes, and a disconnected attendee's vote counts", async () => {
  const room = await TestRoom.open();
  const leader = await room.lead();
  const [one, two] = [await room.sit(), await room.sit()];
  await leader.show(shown(4, "stale"));
  await until(() => one.room.poll && two.room.poll, "the question");
  one.say(cast(one.room, 0));
  two.say(cast(two.room, 2));
  await until(() => leader.room.poll?.n_voted === 2, "two votes");
  two.ws.terminate();
  for (const told of [leader.room, one.room, await room.inspect()]) {
    assert.equal(told.poll.split, null);
  }
  leader.say({ close_round: leader.room.workshop.round });
  await until(() => one.room.poll.split, "the split");
  assert.deepEqual(one.room.poll.split, [1, 0, 1]);
  await one.isNotCounted(1);
  leader.say({ repeat_round: leader.room.workshop.round });
  await until(() => one.room.poll.is_open, "a second vote");
  assert.deepEqual(one.room.poll.before, [1, 0, 1]);
});

test("an attendee's presenter commands have no effect", async () => {
  const room = await TestRoom.open();
  const [leader, seat] = [await room.lead(), await room.sit()];
  await leader.show(shown(4, "stale"));
  await until(() => seat.room.poll && leader.room.poll, "the question");
  const before = await room.inspect();
  // A report from an attendee is ignored. The rejections that follow show that it was handled.
  seat.say(report(seat.room, shown(1)));
  await seat.isRefused({ go: { visit: seat.room.workshop.visit, to: "end" } }, /Only the presenter/);
  await seat.isRefused({ close_round: seat.room.workshop.round }, /Only the presenter/);
  await seat.isRefused({ drive: seat.seat }, /Only the presenter/);
  await seat.isNotCounted(7);
  await seat.isRefused({ step_out: { lesson: "<b>", step: 0 } }, /Invalid message/);
  await seat.isRefused({ dance: true }, /Invalid message/);
  await leader.isNotCounted(0);
  await leader.isRefused({ drive: 99 }, /no attendee 99/);
  assert.deepEqual(await room.inspect(), before);
  seat.say({ act: "x".repeat(10_000) });
  await until(() => seat.closed, "an end");
  assert.equal(seat.closed, 1008);
  const wrong = await room.sit({ key: "a".repeat(26) });
  assert.equal(wrong.leads, false);
});

test("a seat is fenced: its old connection throws nobody out and changes nothing", async () => {
  const room = await TestRoom.open();
  const leader = await room.lead();
  const before = await room.sit();
  // Another page of the same browser is somebody else while the first one is there.
  const beside = await room.sit({ secret: before.secret });
  assert.notEqual(beside.seat, before.seat);
  const after = await room.sit({ secret: before.secret, is_mine: true });
  assert.deepEqual([after.seat, after.name], [before.seat, before.name]);
  await until(() => before.closed, "the end of the old connection");
  assert.equal(before.closed, 4409);
  await until(() => leader.room.n_present === 3, "three people");
  after.ws.close();
  await until(() => leader.room.n_present === 2, "two people");
  const back = await room.sit({ secret: before.secret });
  assert.equal(back.seat, before.seat);
});

test("driving is handed over, and whoever leads presses Next from elsewhere", async () => {
  const room = await TestRoom.open();
  const [leader, other] = [await room.lead(), await room.sit()];
  leader.say({ drive: other.seat });
  await until(() => other.room.driver === other.seat, "the wheel");
  await other.show(shown(2));
  await until(() => leader.room.shown?.step === 2, "the new driver's step");
  leader.say({ press: "next" });
  await until(() => other.pressed.length, "a press");
  assert.deepEqual(other.pressed, ["next"]);
  assert.deepEqual(leader.pressed, []);
  leader.say("call_all");
  await until(() => other.room.n_calls === 1, "the call");
});

test("nobody loses a seat, a vote or the place when the runtime dies", async () => {
  const room = await TestRoom.open();
  const [leader, seat] = [await room.lead(), await room.sit()];
  await leader.show(shown(4, "stale"));
  await until(() => seat.room.poll, "the question");
  seat.say(cast(seat.room, 1));
  await until(() => leader.room.poll?.n_voted === 1, "a vote");
  await holder.server.kill();
  await holder.server.restart();
  const back = await room.sit({ secret: seat.secret, is_mine: true });
  assert.deepEqual([back.seat, back.answer, back.room.shown.step], [seat.seat, 1, 4]);
  // Without the key: the seat had shown it.
  const leads = await room.sit({ secret: leader.secret, is_mine: true });
  assert.equal(leads.room.driver, leads.seat);
  leads.say({ close_round: leads.room.workshop.round });
  await until(() => back.room.poll.split, "the split");
  assert.deepEqual(back.room.poll.split, [0, 1, 0]);
});

test("a code that is wrong leads nowhere", async () => {
  for (const code of ["abcdef", "ABCDEF", "abc", "abcde1"]) {
    assertProblem(await call(holder.server, "GET", `/api/rooms/${code}`), 404, /Check the code/);
  }
  const room = await TestRoom.open();
  assertProblem(await call(holder.server, "GET", `/api/rooms/${room.code}/socket`), 426);
  assertProblem(await call(holder.server, "PUT", `/api/rooms/${room.code}`), 405);
});

test("whoever leads sees who has stepped out, and for how long they have been at one step", async () => {
  const room = await TestRoom.open();
  const [leader, one, two] = [await room.lead(), await room.sit(), await room.sit()];
  const at = (step) => ({ step_out: { lesson: "the-fence", step } });
  one.say(at(2));
  await until(() => leader.room.apart?.length === 1, "somebody apart");
  two.say(at(3));
  await until(() => leader.room.apart.length === 2, "two of them");
  const [longest] = leader.room.apart;
  assert.deepEqual([longest.seat, longest.place], [one.seat, { lesson: "the-fence", step: 2 }]);
  one.say({ step_out: null });
  await until(() => leader.room.apart.length === 1, "one is back");
  assert.equal(leader.room.apart[0].seat, two.seat);
  await leader.show(shown(1));
  await until(() => one.room.shown, "the driver's step");
  assert.equal(one.room.apart, undefined, "nobody else is told");
  assert.equal((await room.inspect()).apart, undefined);
});
