// What a page does about lost requests, lost responses and servers that keep failing.

import assert from "node:assert/strict";
import { test } from "node:test";

import { start } from "../../worker/server.mjs";
import { WEEKLY, sweep } from "../../xtask/test-support/sweep.mjs";
import { OFFLINE, SERVER_DOWN } from "./errors.mjs";
import { watchLabs } from "./faults.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import { HOLDER, LOST_DEPOSIT } from "./published.mjs";

const browser = browserForTests();

const trouble = (page) => page.getByTestId("trouble");
const logOf = async (page, lab) => (await (await page.request.get(`${lab}/events?after=0&limit=1000`)).json()).events;

const problem = (status, type, fields) => (route) =>
  route.fulfill({
    status,
    contentType: "application/problem+json",
    body: JSON.stringify({ type: `urn:fencepost:problem:${type}`, status, ...fields }),
  });

/** Lets a request take effect, and loses its response. */
async function loseResponse(route) {
  await route.fetch();
  await route.abort();
}

/** Moves the page's clock ahead of each backoff, until `locator` appears. */
async function skipBackoff(page, locator) {
  while (!(await locator.isVisible())) await page.clock.runFor(250);
}

test("a lost response is read from the log, and a throttled request is sent again", () =>
  browser.visit({ networkErrors: ["ERR_FAILED", 503] }, async (page) => {
    const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
    await page.route("**/api/labs", (route) => route.fulfill({ status: 503, body: "Bad gateway" }), { times: 1 });
    await page.route("**/api/labs/*/events", (route) => route.abort(), { times: 1 });
    await page.route("**/release", problem(503, "interrupted", { reason: "throttled" }), { times: 1 });
    await page.route(/\/(acquire|write)$/, loseResponse);
    await lesson.open(HOLDER.slug);
    await lesson.runTo(LOST_DEPOSIT);
    await lesson.diagram.getByText(LOST_DEPOSIT.caption).waitFor();
    assert.deepEqual([labs.length, await trouble(page).count()], [1, 0]);
    const log = await logOf(page, labs[0]);
    const nSent = log.filter((event) => event.kind === "request_sent" && event.operation === "write").length;
    assert.equal(log.filter((event) => event.kind === "write_applied").length, nSent, "no write was sent twice");
  }));

for (const operation of sweep(["write", "rules", "acquire", "read", "release", "events"])) {
  test(`a late ${operation} request does not take effect twice`, () =>
    browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
      const [lesson, labs, late] = [new LessonPage(page), watchLabs(page), []];
      await page.route(`**/api/labs/**/${operation}`, (route) => late.push(route.request()) && route.abort(), {
        times: 1,
      });
      await lesson.open(HOLDER.slug);
      await lesson.run();
      const effects = async () => (await logOf(page, labs.at(-1))).filter((event) => event.request);
      const before = await effects();
      assert.ok((await page.request.fetch(late[0])).ok());
      assert.deepEqual(await effects(), before);
      // Only a report of the clients' events is deduplicated.
      assert.deepEqual([labs.length, await trouble(page).count()], [operation === "events" ? 1 : 2, 0]);
    }));
}

test("a run that can't get a lab says why it is simulated", () =>
  browser.visit({ networkErrors: [503] }, async (page) => {
    const lesson = new LessonPage(page);
    await page.route("**/api/labs", problem(503, "interrupted", { reason: "overloaded" }));
    await lesson.open(HOLDER.slug);
    await lesson.run();
    await trouble(page).getByText("A Durable Object is overloaded. This run is simulated").waitFor();
  }));

test("a response that the log does not show costs one new lab, and then the page stops", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
    await page.route("**/run", loseResponse);
    await lesson.open("the-coordinator-dies");
    await lesson.run();
    await trouble(page).getByText("the lab's log does not show its outcome").waitFor();
    assert.equal(labs.length, 2);
    await page.unroute("**/run");
    await trouble(page).getByRole("button", { name: "Retry" }).click();
    await lesson.ready();
    assert.deepEqual([await lesson.step(), await trouble(page).count()], [1, 0]);
  }));

test("an object that always fails gets at most 30 requests, and the simulator takes over on request", () =>
  browser.visit({}, async (page) => {
    const [lesson, requests] = [new LessonPage(page), []];
    page.on("request", (request) => request.url().includes("/api/") && requests.push(request.url()));
    await page.route("**/acquire", problem(503, "interrupted", { reason: "throttled" }));
    await page.clock.install();
    await lesson.open(HOLDER.slug);
    await lesson.next.click();
    await skipBackoff(page, page.getByText("Retrying with backoff"));
    await skipBackoff(page, trouble(page));
    await page.clock.runFor("06:00");
    assert.ok(requests.length <= 30, requests.join("\n"));
    await assertAccessible(page, "an unavailable lab");
    await trouble(page).getByRole("button", { name: "Use the simulator" }).click();
    await lesson.shows(HOLDER.first);
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
  }));

test("an overloaded object is not retried", () =>
  browser.visit({}, async (page) => {
    const [lesson, requests] = [new LessonPage(page), []];
    page.on("request", (request) => request.url().endsWith("/acquire") && requests.push(request));
    await page.route("**/acquire", problem(503, "interrupted", { reason: "overloaded" }));
    await lesson.open(HOLDER.slug);
    await lesson.next.click();
    await trouble(page).getByText("A Durable Object is overloaded").waitFor();
    assert.equal(requests.length, 1);
  }));

test("the page of a client's own lab stops reconnecting, and Retry returns to the same lab", () =>
  browser.visit({ networkErrors: [503] }, async (page) => {
    const { lab } = await (await page.request.post("/api/labs", { data: {} })).json();
    const [sockets, requests] = [[], []];
    await page.routeWebSocket(/socket/, (socket) => sockets.push(socket.connectToServer() && socket));
    await page.clock.install();
    await page.goto(`/labs/${lab}`);
    const badge = page.getByTestId("badge");
    await badge.getByText("LIVE").waitFor();
    await page.route("**/api/**", (route) => requests.push(route) && problem(503, "interrupted")(route));
    await sockets[0].close();
    await skipBackoff(page, trouble(page));
    await page.clock.runFor("06:00");
    assert.ok(requests.length <= 30, `${requests.length} requests`);
    assert.deepEqual(await trouble(page).getByRole("button").allInnerTexts(), ["Retry"]);
    await page.unroute("**/api/**");
    await trouble(page).getByRole("button").click();
    await badge.getByText("LIVE").waitFor();
    assert.ok(page.url().endsWith(lab));
  }));

test("a step waits out a lost connection, and continues", () =>
  browser.visit({ networkErrors: OFFLINE }, async (page, context) => {
    const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
    await lesson.open("nobody-set-the-alarm");
    await lesson.run();
    await context.setOffline(true);
    await lesson.lost.waitFor();
    const failure = page.waitForEvent("requestfailed", (request) => request.method() !== "GET");
    await lesson.next.click();
    await failure;
    await context.setOffline(false);
    await lesson.lost.waitFor({ state: "detached" });
    await lesson.settled();
    assert.deepEqual([await lesson.step(), await trouble(page).count()], [2, 0]);
    assert.equal(labs.length, 1, "the step begins with a wait, which is safe to repeat in the same lab");

    // With the socket back, events need no requests.
    const reads = [];
    page.on("request", (request) => request.url().includes("/events?") && reads.push(request.url()));
    await lesson.advance();
    assert.deepEqual(reads, []);
  }));

test("a lesson continues after its server is restarted", WEEKLY, async () => {
  const server = await start();
  try {
    await browser.visit({ baseURL: server.url, networkErrors: SERVER_DOWN }, async (page) => {
      const lesson = new LessonPage(page);
      await lesson.open("the-decision-you-make-twice");
      for (let step = 1; step <= 2; step += 1) await lesson.run();
      await server.kill();
      await lesson.lost.waitFor();
      await server.restart();
      await lesson.badge.getByText("LIVE").waitFor();
      await lesson.finishPartOne();
      assert.equal(await trouble(page).count(), 0);
    });
  } finally {
    await server.stop();
  }
});

test("at the daily quota, a lesson continues in the simulator, and a reload keeps its step", () =>
  browser.visit({ networkErrors: [429] }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open(HOLDER.slug);
    await lesson.run();
    await page.route("**/api/**", problem(429, "used-up", { until_ms: Date.now() + 3_600_000 }));
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
    assert.match(await trouble(page).innerText(), /Cloudflare's free daily quota\. It resets at 00:00 UTC\./);
    await page.reload();
    await lesson.shows(HOLDER.steps()[1]);
  }));
