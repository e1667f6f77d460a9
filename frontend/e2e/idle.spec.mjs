// A forgotten tab stops polling. The tests advance the page's clock.

import assert from "node:assert/strict";
import { test } from "node:test";

import { joinRoom, questionStop } from "../../worker/tests/room-client.mjs";
import { Lab, call, until } from "../../worker/tests/support.mjs";
import { officeProxy } from "./office-proxy.mjs";
import { baseURL, browserForTests } from "./pages.mjs";
import { serverAt } from "./scripted-room.mjs";

const MINUTE_MS = 60_000;

const browser = browserForTests();
const server = serverAt(baseURL);
const badge = (page, word) => page.getByTestId("badge").getByText(word, { exact: true });
const paused = (page) => page.getByText("Updates are paused.");

async function withoutWebSockets(t, act) {
  const proxy = await officeProxy(baseURL, "reject");
  t.after(proxy.close);
  await browser.visit({ baseURL: proxy.url, networkErrors: ["WebSocket"] }, async (page) => {
    await page.clock.install();
    await act(page);
  });
}

/** Advances the clock. The jump times out the current poll, so this waits for the next one. */
async function staysActiveFor(page, minutes) {
  await page.clock.fastForward(minutes * MINUTE_MS);
  await page.waitForRequest(/wait_ms=/);
  assert.equal(await paused(page).count(), 0);
}

async function pausesAfter(page, minutes) {
  await page.clock.fastForward(minutes * MINUTE_MS);
  await paused(page).waitFor();
}

test("a lab page stops polling ten minutes after its last event, and catches up on input", (t) =>
  withoutWebSockets(t, async (page) => {
    const lab = await Lab.create(server);
    const holder = (name) => page.getByRole("region", { name: "Diagram" }).getByText(name).first();
    await page.goto(`/labs/${lab.id}`);
    await badge(page, "LIVE").waitFor();
    await staysActiveFor(page, 8);
    await lab.acquire({ holder: "Zoe" });
    await page.clock.fastForward(5_000);
    await holder(/Zoe/).waitFor();
    await staysActiveFor(page, 8);
    await pausesAfter(page, 3);
    await badge(page, "PAUSED").waitFor();

    const requests = [];
    page.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
    await lab.acquire({ holder: "Yan" }, "invoices");
    for (let n = 0; n < 6; n += 1) await page.clock.fastForward(10 * MINUTE_MS);
    assert.deepEqual(requests, []);
    await page.keyboard.press("Shift");
    await holder(/Yan/).waitFor();
    await badge(page, "LIVE").waitFor();
    assert.equal(await paused(page).count(), 0);
  }));

test("an attendee follows a running workshop without input, and stops once it is abandoned or over", async (t) => {
  const { code, key } = (await call(server, "POST", "/api/rooms")).body;
  const presenter = await joinRoom(baseURL, code, { key });
  t.after(presenter.close);
  const stops = [{ ...questionStop("Hungry?"), minutes: 120 }, questionStop("Still there?")];
  await presenter.ask({ set_plan: { version: 0, plan: { title: "", stops } } }, "room");
  const attendees = (n) => until(async () => (await call(server, "GET", `/api/rooms/${code}`)).body.n_voters === n);
  await withoutWebSockets(t, async (page) => {
    const show = async (title) => {
      await presenter.go("next");
      await page.getByText(title).first().waitFor();
    };
    await page.goto(`/room/${code}`);
    await page.getByTestId("waiting").waitFor();
    await staysActiveFor(page, 80);
    await show("Hungry?");
    await staysActiveFor(page, 200);
    await show("Still there?");
    await staysActiveFor(page, 80);
    await pausesAfter(page, 11);
    assert.equal(await page.getByText("Reconnecting").count(), 0);
    await attendees(0);

    await page.mouse.move(5, 5);
    await attendees(1);
    await presenter.go("end");
    await page.getByText("Still there?").first().waitFor({ state: "hidden" });
    await pausesAfter(page, 11);
    await attendees(0);
  });
});

test("votes keep a projector polling, but attendees who only join do not", async (t) => {
  const { code, key } = (await call(server, "POST", "/api/rooms")).body;
  const [host, voter] = [await joinRoom(baseURL, code, { key }), await joinRoom(baseURL, code)];
  t.after(voter.close);
  await host.go({ aside: questionStop("Ready?") });
  const { round } = host.room.workshop;
  host.close();
  await withoutWebSockets(t, async (page) => {
    await page.goto(`/room/${code}#${key}`);
    await page.getByRole("button", { name: "Close voting" }).waitFor();
    await staysActiveFor(page, 80);
    voter.send({ cast: { round, answer: 0 } });
    await page.getByText(/1 of 1/).waitFor();
    await staysActiveFor(page, 80);
    t.after((await joinRoom(baseURL, code)).close);
    await page.getByText(/1 of 2/).waitFor();
    await pausesAfter(page, 11);
  });
});

test("a cue that changes by itself does not keep a remote polling", async (t) => {
  const { code, key } = (await call(server, "POST", "/api/rooms")).body;
  const projector = await joinRoom(baseURL, code, { key });
  t.after(projector.close);
  await projector.go({ aside: questionStop("Ready?") });
  await withoutWebSockets(t, async (page) => {
    await page.goto(`/room/${code}/lead#${key}`);
    await page.getByText("Ready?").first().waitFor();
    await page.clock.fastForward(80 * MINUTE_MS);
    const cue = { label: "Next", effect: "An alarm started an animation.", back_reopens: false };
    projector.send({ project: { visit: projector.room.workshop.visit, projection: { cue } } });
    await page.getByText(cue.effect).waitFor();
    await pausesAfter(page, 11);
  });
});
