// Nothing is lost: not by a reload, not by a lost connection, not by an expired lab.

import assert from "node:assert/strict";
import { test } from "node:test";

import { start } from "../../worker/server.mjs";
import { GONE, OFFLINE, SERVER_DOWN } from "./errors.mjs";
import { LessonPage, baseURL, browserForTests } from "./pages.mjs";
import { publishedLesson } from "./published.mjs";

const browser = browserForTests();

const FENCE = await publishedLesson("the-fence");
/** A step with a question, after the lease authority has crashed. */
const RETRY = FENCE.step("survives");

const lab = (page) =>
  page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.place.the-fence")).lab);

test("a reload resumes in the same lab, at the same step, with the answers given", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(RETRY);
    await lesson.prediction.getByRole("radio").nth(1).check();
    await lesson.prediction.getByTestId("predict").click();
    await lesson.settled();
    const [before, heading, place] = [await lab(page), await lesson.heading(), await lesson.where()];

    await page.reload();
    await lesson.ready();
    assert.equal(await lab(page), before);
    assert.equal(await lesson.heading(), heading);
    assert.equal(await lesson.where(), place);
    assert.equal(await lesson.prediction.getByRole("radio", { includeHidden: true }).nth(1).isChecked(), true);
    assert.match(await lesson.badge.innerText(), /LIVE/);

    // The clients know what they knew: A wakes with its old token and is fenced.
    await lesson.runToEnd();
    assert.equal(await page.locator("[data-testid=trouble]").count(), 0);
  }));

test("what an earlier release has kept is found, from its address of the lesson too", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-fence");
    for (let step = 1; step <= 2; step += 1) await lesson.run();
    const before = await lab(page);
    await page.goto("/");
    await page.evaluate(() => {
      const { "fencepost.place.the-fence": place, "fencepost.progress": progress } = localStorage;
      localStorage.clear();
      localStorage.setItem("fencepost.place.04-the-fence", place);
      localStorage.setItem("fencepost.progress", progress.replace("the-fence", "04-the-fence"));
    });
    await page.reload();
    await page.getByText(`step 2 of ${FENCE.first.total}`).waitFor();
    await lesson.open("04-the-fence");
    assert.equal(new URL(page.url()).pathname, "/lessons/the-fence");
    assert.equal(await lesson.step(), 2);
    await lesson.run();
    assert.equal(await lab(page), before);
  }));

test("a run saved with another script reopens in a new lab, with its answers and completion", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(RETRY);
    await lesson.answer(/./);
    const before = await lab(page);
    await page.goto("/");
    // As release 0.2 saved a finished lesson: no digest, and only one part's steps counted.
    await page.evaluate(() => {
      const place = JSON.parse(localStorage["fencepost.place.the-fence"]);
      localStorage["fencepost.place.the-fence"] = JSON.stringify({ ...place, digest: undefined });
      localStorage["fencepost.progress"] = JSON.stringify({ "the-fence": { step: 9, of: 9 } });
      localStorage["fencepost.finished.the-fence"] = JSON.stringify(["per-key", "per-lease"]);
    });
    await lesson.open("the-fence");
    await page.locator("[data-testid=prediction][data-state=answered]").waitFor();
    assert.equal(await lesson.step(), RETRY.number);
    assert.ok(await lesson.prediction.getByRole("radio", { includeHidden: true }).first().isChecked());
    assert.notEqual(await lab(page), before);
    await lesson.run();
    await page.goto("/");
    await page.locator("#lessons [data-lesson=the-fence]").getByText("done").waitFor();
  }));

test("a press on Start before the wasm has loaded shows progress, and runs the first step", () =>
  browser.visit({}, async (page) => {
    const { promise: released, resolve: release } = Promise.withResolvers();
    await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
    await page.goto("/lessons/the-fence", { waitUntil: "commit" });
    await page.getByRole("button", { name: "Start", exact: true }).click();
    await page.getByRole("button", { name: "Starting…" }).waitFor();
    release();
    await page.getByText(/Step 1 of /).waitFor();
    await new LessonPage(page).ready();
    const steps = (await log(await lab(page))).filter((event) => event.text?.startsWith("step: "));
    assert.equal(steps.length, 1);
  }));

test("a lost connection is waited out, and the step goes on without loss", () =>
  browser.visit({ networkErrors: OFFLINE }, async (page, context) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-fence");
    await lesson.run();
    await context.setOffline(true);
    await lesson.lost.waitFor();
    // What is asked for now is done when there is a connection again.
    await lesson.next.click();
    await context.setOffline(false);
    await lesson.settled();
    await lesson.lost.waitFor({ state: "detached" });
    assert.equal(await lesson.step(), 2);
    await lesson.runToEnd();
    assert.equal(await page.locator("[data-testid=trouble]").count(), 0);

    const events = await log(await lab(page));
    events.forEach((event, index) => assert.equal(event.seq, index + 1));
    const shown = (await lesson.where()).match(/of (\d+)/)[1];
    assert.equal(Number(shown), events.length);
  }));

test("events come by the socket, and nobody asks for them as long as it is open", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-fence");
    await lesson.run();
    const asked = [];
    page.on("request", (request) => {
      if (request.method() === "GET" && request.url().includes("/events?")) asked.push(request.url());
    });
    await lesson.runTo(RETRY);
    await lesson.answer(/./);
    assert.deepEqual(asked, []);
  }));

test("a question that was passed over can be answered later, and no step runs by that", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const stale = FENCE.step("stale");
    await lesson.openAt(stale);
    while ((await lesson.step()) > RETRY.number) await lesson.back.click();
    await lesson.settled();
    assert.doesNotMatch(await lesson.prediction.innerText(), /Right answer/);
    await lesson.answer(/./);
    assert.equal(await lesson.step(), RETRY.number);
    const steps = (await log(await lab(page))).filter((event) => event.text?.startsWith("step: "));
    assert.equal(steps.length, stale.previous.position);
  }));

test("a proxy that loses the server's connection is no outcome, and no step is skipped", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(RETRY.previous);
    // As a development proxy answers when the connection behind it has just been closed.
    let n_lost = 0;
    await page.route("**/api/labs/*/events", (route) => {
      if (route.request().method() !== "POST" || n_lost === 2) return route.continue();
      n_lost += 1;
      return route.fulfill({ status: 503, contentType: "text/plain", body: "restarted mid-request" });
    });
    await lesson.runToEnd();
    assert.equal(n_lost, 2);
    assert.equal(await page.locator("[data-testid=trouble]").count(), 0);
    const steps = (await log(await lab(page))).filter((event) => event.text?.startsWith("step: "));
    assert.equal(steps.length, FENCE.steps().length);
  }));

test("a server that is replaced in the middle of a lesson is waited for", async () => {
  const server = await start();
  try {
    await browser.visit({ baseURL: server.url, networkErrors: SERVER_DOWN }, async (page) => {
      const lesson = new LessonPage(page);
      await lesson.open("the-decision-you-make-twice");
      for (let step = 1; step <= 2; step += 1) await lesson.run();
      await server.kill();
      await lesson.lost.waitFor();
      await server.restart();
      await lesson.lost.waitFor({ state: "detached" });
      await lesson.runToEnd();
      assert.equal(await page.locator("[data-testid=trouble]").count(), 0);
    });
  } finally {
    await server.stop();
  }
});

test("when the day is used up the lesson goes on in the page, from the same step", () =>
  browser.visit({ networkErrors: [429] }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.openAt(RETRY);
    const step = await lesson.step();
    const body = { type: "urn:fencepost:problem:used-up", status: 429, until_ms: Date.now() + 3_600_000 };
    await page.route("**/api/**", (route) =>
      route.fulfill({ status: 429, contentType: "application/problem+json", body: JSON.stringify(body) }),
    );
    await lesson.answer(/./);
    assert.match(await lesson.badge.innerText(), /SIMULATED/);
    assert.match(await page.getByTestId("trouble").innerText(), /Cloudflare's free daily quota\. It resets at 00:00 UTC\./);
    assert.equal(await lesson.step(), step);
    await lesson.runToEnd();
  }));

test("a fresh lab goes on, whoever still waits in the old one", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("two-accounts-one-decision");
    for (let again = 0; again < 5; again += 1) {
      // Somebody waits for votes from here on, and the page listens for the reply.
      await lesson.run();
      await lesson.startOver();
      await lesson.ready();
    }
    await lesson.run();
    assert.equal(await lesson.step(), 1);
  }));

test("a press on Next before there is a lab is kept, and runs the first step once there is", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const held = [];
    const isHeld = new Promise((resolve) => {
      page.route("**/api/labs", (route) => {
        held.push(route);
        resolve();
      });
    });
    await page.goto("/lessons/the-fence");
    await isHeld;
    await lesson.next.click();
    await page.getByRole("button", { name: "Running…" }).waitFor();
    await held[0].continue();
    await page.getByText(/Step 1 of /).waitFor();
    await lesson.settled();
    const steps = (await log(await lab(page))).filter((event) => event.text?.startsWith("step: "));
    assert.equal(steps.length, 1);
  }));

test("an expired lab is said to be expired, and one button gives a fresh one", () =>
  browser.visit({ networkErrors: GONE }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-fence");
    await lesson.run();
    const old = await lab(page);
    await fetch(`${baseURL}/api/labs/${old}`, { method: "DELETE" });
    await page.reload();
    const trouble = page.getByTestId("trouble");
    await trouble.getByText("This lab has expired.").waitFor();
    await trouble.getByRole("button", { name: "Start in a new lab" }).click();
    await lesson.ready();
    await lesson.run();
    assert.notEqual(await lab(page), old);
    assert.equal(await lesson.step(), 1);
  }));

async function log(name) {
  const answer = await fetch(`${baseURL}/api/labs/${name}/events?after=0&limit=1000`);
  return (await answer.json()).events;
}

test("a lesson in two tabs goes on in one of them, and either can be it", () =>
  browser.visit({}, async (page, context) => {
    const first = new LessonPage(page);
    await first.open("the-paused-holder");
    await first.run();
    const other = await context.newPage();
    const second = new LessonPage(other);
    await second.open("the-paused-holder");
    assert.equal(await second.step(), 1);
    await second.run();
    const notice = page.getByTestId("trouble");
    await notice.getByText(/is running in another tab/).waitFor();
    await notice.getByRole("button", { name: "Continue here" }).click();
    await page.getByText(/Step 2 of /).waitFor();
    await first.run();
    assert.equal(await first.step(), 3);
    await other.getByText(/is running in another tab/).waitFor();
  }));
