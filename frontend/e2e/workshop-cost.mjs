// Measures what the 60-minute plan costs with 40 attendees. See docs/performance.md.
//
// The presenter and the remote are real pages. The attendees are scripts that do what a page does:
// they watch each lab, vote, fetch their notes after each answer, and win the challenges.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import WebSocket from "ws";

import { PollingClient } from "../../worker/tests/polling-client.mjs";
import { joinRoom } from "../../worker/tests/room-client.mjs";
import { call, until } from "../../worker/tests/support.mjs";
import { baseURL, browserForTests } from "./pages.mjs";
import { PROJECTOR, createRoom, followCues, openRemote, sees } from "./presenting.mjs";
import { serverAt } from "./scripted-room.mjs";

const ATTENDEES = 40;
/** A page's pause between two polls of a lab. */
const PAUSE_MS = 500;
/** Long enough that no poll covers two steps. */
const STEP_MS = 1_500;
/** Longer than a lab takes to report the rest of its usage. */
const REPORT_MS = 100_000;
const WIN = { challenge: "get-past-the-fence", moves: "a.a.expire.b.b.a.b" };

const browser = browserForTests();
const server = serverAt(baseURL);
const get = async (path) => (await call(server, "GET", path)).body;

const TRANSPORTS = {
  WebSockets: {
    join: (code) => joinRoom(baseURL, code),
    receive: () => sleep(100),
    leave: (attendee) => attendee.close(),
    async watch(view, isShown) {
      const socket = new WebSocket(`${baseURL.replace("http", "ws")}/api/labs/${view}/socket`);
      while (isShown()) await sleep(PAUSE_MS);
      socket.close();
    },
  },
  polling: {
    join: (code) => PollingClient.join(server, code),
    receive: (attendee) => attendee.poll(),
    leave: (attendee) => attendee.leave(),
    async watch(view, isShown) {
      for (let after = 0; isShown(); await sleep(PAUSE_MS)) {
        after = (await get(`/api/labs/${view}/events?after=${after}&changes=1&wait_ms=25000`)).next_after;
      }
    },
  },
};

async function attend(transport, code) {
  const attendee = await transport.join(code);
  const [seen, watching] = [new Set(), []];
  const isNew = (id) => id && !seen.has(id) && seen.add(id);
  const watch = async (view) => {
    await Promise.all([get(`/api/labs/${view}`), get(`/api/labs/${view}/events`)]);
    await transport.watch(view, () => attendee.room.shown?.view === view);
  };
  for (; !attendee.room.workshop.has_ended; await transport.receive(attendee)) {
    const { shown, workshop } = attendee.room;
    if (isNew(shown?.view)) watching.push(watch(shown.view));
    if (isNew(workshop.round)) await attendee.send({ cast: { round: workshop.round, answer: 1 } });
    if (workshop.is_revealed && isNew(`notes ${workshop.round}`)) await attendee.send("get_notes");
    if (shown?.lesson === WIN.challenge && isNew(WIN)) await attendee.send({ submit_win: WIN });
  }
  await Promise.all([...watching, transport.leave(attendee)]);
}

async function presentHour(projector, transport) {
  const code = (await createRoom(projector)).split("/").at(-1);
  await projector.getByRole("button", { name: /^60 minutes/ }).click();
  const attendees = Array.from({ length: ATTENDEES }, () => attend(transport, code));
  await sees(projector, `${ATTENDEES} attendees here`);
  await projector.keyboard.press("p");
  for await (const cue of followCues(projector, await openRemote(projector))) {
    await sleep(STEP_MS);
    if (/give away|to replay/.test(cue)) await sees(projector, `${ATTENDEES} of ${ATTENDEES} have solved it`);
    if (cue.includes("closes voting")) {
      await until(async () => (await get(`/api/rooms/${code}`)).poll.n_voted === ATTENDEES);
    }
  }
  await Promise.all(attendees);
}

for (const [name, transport] of Object.entries(TRANSPORTS)) {
  test(`${ATTENDEES} attendees follow the hour over ${name}`, async (t) => {
    const before = await get("/api/usage");
    assert.ok(before.budget, "start the server with a budget, or it counts fewer calls");
    await browser.visit(PROJECTOR, (projector) => presentHour(projector, transport));
    await sleep(REPORT_MS);
    const after = await get("/api/usage");
    for (const field of ["requests", "rows_written", "awake_ms"])
      t.diagnostic(`${field}: ${after[field] - before[field]}`);
  });
}
