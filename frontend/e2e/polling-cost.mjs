// Measures what one lesson costs when 40 attendees poll. See docs/networks.md.
//
// The presenter and one attendee use real pages. The other 39 attendees are scripts that poll at the
// page's pace. The proxy counts their requests.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { PollingClient } from "../../worker/tests/polling-client.mjs";
import { call, until } from "../../worker/tests/support.mjs";
import { officeProxy } from "./office-proxy.mjs";
import { LessonPage, baseURL, browserForTests } from "./pages.mjs";
import { serverAt } from "./scripted-room.mjs";

const ATTENDEES = 40;
const PAUSE_MS = 500;
/** Long enough that no poll covers two steps. */
const STEP_MS = 1_500;
/** Two full polls. */
const IDLE_MS = 50_000;

const browser = browserForTests();

async function followLab(server, attendee, view) {
  for (let after = 0; attendee.room.shown?.view === view; await sleep(PAUSE_MS)) {
    after = (await call(server, "GET", `/api/labs/${view}/events?after=${after}&changes=1&wait_ms=25000`)).body
      .next_after;
  }
}

async function attend(server, code, onError) {
  const attendee = await PollingClient.join(server, code);
  const seen = new Set();
  const isNew = (id) => id && !seen.has(id) && seen.add(id);
  for (; !attendee.closeCode; await attendee.poll()) {
    const { view, question } = attendee.room.shown ?? {};
    if (isNew(view)) followLab(server, attendee, view).catch(onError);
    if (isNew(question?.id)) await attendee.send({ vote: { question: question.id, answer: 1 } });
  }
}

async function present(presenter, attendee, inspect) {
  const lesson = new LessonPage(presenter);
  await presenter
    .getByRole("button", { name: /The paused holder/ })
    .first()
    .click();
  await lesson.ready();
  while (!(await lesson.debrief.isVisible())) {
    await lesson.next.click();
    await lesson.settled();
    await sleep(STEP_MS);
    const { poll } = await inspect();
    if (poll && !poll.split) {
      await attendee.getByRole("radio").first().check();
      await attendee.getByRole("button", { name: "Vote", exact: true }).click();
      await until(async () => (await inspect()).poll.n_voted === ATTENDEES);
    }
  }
}

test(`${ATTENDEES} attendees follow a lesson by polling`, async (t) => {
  const proxies = [await officeProxy(baseURL, "reject"), await officeProxy(baseURL, "reject")];
  t.after(() => proxies.forEach((proxy) => proxy.close()));
  const report = (phase) => {
    const [page, scripts] = proxies.map((proxy) => proxy.requests.splice(0).length);
    t.diagnostic(`${phase}: ${page + scripts} requests, ${page} of them from the real page`);
  };
  const { code, key } = (await call(serverAt(baseURL), "POST", "/api/rooms")).body;
  const inspect = async () => (await call(serverAt(baseURL), "GET", `/api/rooms/${code}`)).body;
  const errors = [];
  const onError = (error) => errors.push(error);

  await browser.visit({}, (presenter) =>
    browser.visit({ expectErrors: true }, async (attendee) => {
      await presenter.goto(`/room/${code}#${key}`);
      await attendee.goto(`${proxies[0].url}/room/${code}`);
      for (let n = 1; n < ATTENDEES; n += 1) attend(serverAt(proxies[1].url), code, onError).catch(onError);
      await until(async () => (await inspect()).n_present > ATTENDEES);
      await present(presenter, attendee, inspect);
      report("joining and one lesson");
      await sleep(IDLE_MS);
      report(`${IDLE_MS / 1000} idle seconds`);
      assert.deepEqual(errors, []);
    }),
  );
});
