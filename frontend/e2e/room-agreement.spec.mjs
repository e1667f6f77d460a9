// The projector, the remote and attendees' phones agree, or say why they cannot.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { joinRoom } from "../../worker/tests/room-client.mjs";
import { Lab, call, serverForTests, until } from "../../worker/tests/support.mjs";
import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { GONE } from "./errors.mjs";
import { officeProxy } from "./office-proxy.mjs";
import { LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { ROOM_HOLDER, STALE_WRITE } from "./published.mjs";
import { serverAt } from "./scripted-room.mjs";

const PROJECTOR = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 664 };

/** Opening one room uses up this budget. */
const budgeted = serverForTests({ DAILY_BUDGET: 1, THROTTLE_MS: 1 });
const browser = browserForTests();

const button = (page, name) => page.getByRole("button", { name, exact: true });
const visible = (page, text) => page.getByText(text).filter({ visible: true });
const sees = (page, text) => visible(page, text).first().waitFor();
const diagram = (page) => page.getByRole("region", { name: "Diagram" });
const watchProjector = (page) => page.getByRole("heading", { name: "Watch the projector" });
const openRoom = async (server) => (await call(server, "POST", "/api/rooms")).body;

/** Opens each `[url, viewport]` in its own browser. */
function devices([[url, viewport], ...others], networkErrors, act, pages = []) {
  return browser.visit({ viewport, networkErrors }, async (page) => {
    await page.goto(url);
    await (others.length > 0 ? devices(others, networkErrors, act, [...pages, page]) : act(...pages, page));
  });
}

async function proxyFor(t, url, mode) {
  const proxy = await officeProxy(url, mode);
  t.after(() => proxy.close());
  return proxy;
}

async function presentPausedHolder(projector) {
  await projector.getByRole("button", { name: /The paused holder/ }).click();
  const lesson = new LessonPage(projector);
  await lesson.ready();
  return lesson;
}

test(
  "a workshop stays live beyond the budget, and phones drop the old diagram when it is simulated",
  WEEKLY,
  async (t) => {
    const { server } = budgeted;
    const { code, key } = await openRoom(server);
    await until(async () => (await call(server, "GET", "/api/usage")).body.requests >= 1);
    const office = await proxyFor(t, server.url, "reject");
    const screens = [
      [`${server.url}/room/${code}#${key}`, PROJECTOR],
      [`${server.url}/room/${code}`, PHONE],
      [`${office.url}/room/${code}`, PHONE],
    ];
    await devices(screens, ["WebSocket", 429], async (projector, ...phones) => {
      const lesson = await presentPausedHolder(projector);
      await projector.locator("[data-testid=badge][data-state=live]").waitFor();
      const remote = await projector.context().newPage();
      await remote.goto(`${server.url}/room/${code}/lead`);
      /** Presses the remote's button, which must have the projector's label. */
      const press = async (label) => {
        await lesson.next.getByText(label, { exact: true }).waitFor();
        await button(remote, label).click();
      };
      await press("Start");
      await lesson.shows(ROOM_HOLDER.first);
      await lesson.runTo(STALE_WRITE);
      const answers = (await lesson.prediction.locator(".option > span").allInnerTexts()).map((text) => text.trim());
      await press("Close voting");
      await press("Show the answer");
      for (const phone of phones) await sees(diagram(phone), "B's $20 is lost");
      await lesson.ask();
      await press("Close voting");
      await press("Show the answer");
      await sees(remote, "starts the story again");

      const secret = await projector.evaluate((slot) => localStorage.getItem(slot), `fencepost.presenter.${code}`);
      const headers = { "fencepost-presenter-token": `${code}:${secret}` };
      await until(async () => (await call(server, "POST", "/api/labs", undefined, headers)).status === 429);
      await press("Replay with tokens");
      await sees(remote.getByTestId("script"), "half of the fix is a");
      await sees(projector, "Attendees can't see this run's diagram");
      await lesson.runTo(ROOM_HOLDER.last);
      await sees(diagram(projector), /token 2 < 3/);
      for (const phone of phones) {
        await sees(phone, ROOM_HOLDER.last.label);
        await watchProjector(phone).waitFor();
        assert.equal(await phone.getByText(/B's \$20 is lost|Violated:/).count(), 0);
        assert.equal(await diagram(phone).locator("svg:visible").count(), 0);
      }
      await assertAccessible(phones[0], "a phone without the diagram");

      await lesson.goOn();
      await sees(remote.getByTestId("script"), "Key takeaways");

      await remote.getByTestId("room").click();
      const [file] = await Promise.all([
        remote.waitForEvent("download"),
        button(remote, "Export results as CSV").click(),
      ]);
      const rows = readFileSync(await file.path(), "utf8").matchAll(/^1,.*,closed,"(.*)",(?:yes|no),0\r$/gm);
      assert.deepEqual(
        Array.from(rows, ([, answer]) => answer),
        answers,
      );
    });
  },
);

test("a phone leaves a replaced lab, and says when the new one is unreachable or has expired", async (t) => {
  const server = serverAt(baseURL);
  const { code, key } = await openRoom(server);
  const presenter = await joinRoom(baseURL, code, { key });
  t.after(() => presenter.close());
  async function showNewLab(holder) {
    const lab = await Lab.create(server);
    await lab.acquire({ holder }, "job-lock");
    const { view } = await lab.inspect();
    await presenter.show({ lesson: "the-paused-holder", variant: "unguarded", step: 1, view });
    return lab;
  }
  const office = await proxyFor(t, baseURL, "reject");
  await devices([[`${office.url}/room/${code}`, PHONE]], ["ERR_FAILED", ...GONE], async (phone) => {
    await showNewLab("Zoe");
    await sees(diagram(phone), /Zoe/);
    await phone.route(/\/api\/labs\//, (route) => route.abort());
    const lab = await showNewLab("Yan");
    await sees(phone, "not receiving the presenter's run");
    assert.equal(await phone.getByText(/Zoe/).count(), 0);
    await phone.unrouteAll();
    await sees(diagram(phone), /Yan/);
    await lab.call("DELETE", "");
    await sees(phone, "The presenter's lab has expired");
    assert.equal(await visible(diagram(phone), /Yan/).count(), 0);
  });
});

test(
  "a press or a vote that has no effect is reported within ten seconds, until the device recovers",
  WEEKLY,
  async (t) => {
    const server = serverAt(baseURL);
    const { code, key } = await openRoom(server);
    const wifi = await proxyFor(t, baseURL, "allow");
    const screens = [
      [`${wifi.url}/room/${code}#${key}`, PROJECTOR],
      [`${wifi.url}/room/${code}`, PHONE],
      [`${baseURL}/room/${code}`, PHONE],
    ];
    await devices(screens, ["ERR_FAILED"], async (projector, voter, bystander) => {
      const lesson = await presentPausedHolder(projector);
      await devices([[`${baseURL}/room/${code}/lead#${key}`, PHONE]], [], async (remote) => {
        await lesson.runTo(STALE_WRITE);
        await voter.getByRole("radio", { name: STALE_WRITE.question.right }).waitFor();
        await button(remote, "Close voting").waitFor();

        for (const page of [projector, voter]) await page.route(/\/api\//, (route) => route.abort());
        wifi.mode = "mute";
        const reports = async (page, label, notice) => {
          await button(page, label)
            .or(page.getByRole("radio", { name: label }))
            .click();
          await page.getByText(notice).waitFor({ timeout: 10_000 });
        };
        await Promise.all([
          reports(remote, "Close voting", "The projector is not responding"),
          reports(projector, "Close voting", "Attendees can't follow this screen"),
          reports(voter, STALE_WRITE.question.right, "will be sent when you reconnect"),
        ]);
        await sees(bystander, "The presenter is disconnected");
        await watchProjector(bystander).waitFor();

        wifi.mode = "allow";
        for (const page of [projector, voter]) await page.unrouteAll();
        await sees(remote, "1 of 2 have voted");
        await remote.getByTestId("room-notice").waitFor({ state: "detached" });
        await watchProjector(bystander).waitFor({ state: "detached" });
        await button(remote, "Close voting").click();
        await button(remote, "Show the answer").click();
        await sees(voter, /^Correct$/);
        await lesson.settled();

        // The projector responds, but its lab does not.
        const json = { type: "urn:fencepost:problem:interrupted", reason: "overloaded" };
        const overloaded = { status: 503, contentType: "application/problem+json", json };
        await button(remote, "Next").click();
        await button(remote, "Close voting").click();
        await projector.route("**/api/labs/*/events", (route) => route.fulfill(overloaded), { times: 1 });
        await button(remote, "Show the answer").click();
        await sees(projector, "The lab is unavailable");
        await sees(remote, "continues in a new lab");
        await button(remote, "Next").click();
        await projector.getByTestId("trouble").waitFor({ state: "detached" });
        await lesson.ready();
        assert.match(await lesson.badge.innerText(), /LIVE/);
      });
    });
  },
);
