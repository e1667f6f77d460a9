// Labs, lessons and rooms behind a proxy that interferes with WebSockets.

import assert from "node:assert/strict";
import { test } from "node:test";

import { start } from "../../worker/server.mjs";
import { evict } from "../../worker/tests/eviction.mjs";
import { Lab, until } from "../../worker/tests/support.mjs";
import { officeProxy } from "./office-proxy.mjs";
import { LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { LOST_DEPOSIT, STALE_WRITE } from "./published.mjs";
import { ONE_RIGHT_VOTE, roomAtQuestion, serverAt } from "./scripted-room.mjs";

const browser = browserForTests();
const badge = (page, word) => page.getByTestId("badge").getByText(word, { exact: true });
const holder = (page) => page.getByRole("region", { name: "Diagram" }).getByText(/Zoe/).first();

async function behindProxy(url, mode, act) {
  const proxy = await officeProxy(url, mode);
  try {
    await browser.visit({ baseURL: proxy.url, networkErrors: ["WebSocket"] }, (page) => act(page, proxy));
  } finally {
    proxy.close();
  }
}

test("a lab polls within five seconds of a hanging handshake, and is not LIVE until then", () =>
  behindProxy(baseURL, "hang", async (page) => {
    const lab = await Lab.create(serverAt(baseURL));
    const firstPoll = Promise.withResolvers();
    await page.route(/wait_ms=/, firstPoll.resolve, { times: 1 });
    await page.goto(`/labs/${lab.id}`);
    await badge(page, "CONNECTING").waitFor();
    const startedMs = performance.now();
    const poll = await firstPoll.promise;
    assert.ok(performance.now() - startedMs < 5_000);

    await lab.acquire({ holder: "Zoe" });
    assert.ok(await badge(page, "CONNECTING").isVisible());
    await poll.continue();
    await badge(page, "LIVE").waitFor();
    await holder(page).waitFor();
    await page.getByTestId("polling").waitFor();
    await assertAccessible(page, "the polling notice");
  }));

test("a lesson continues when its WebSocket goes silent, and stops polling when one works again", () =>
  behindProxy(baseURL, "allow", async (page, proxy) => {
    const lesson = new LessonPage(page);
    await page.clock.install();
    await lesson.open("the-paused-holder");
    await lesson.run();
    proxy.mode = "mute";
    for (let heartbeat = 0; heartbeat < 3; heartbeat += 1) await page.clock.fastForward(5_000);
    await badge(page, "RECONNECTING").waitFor();
    await page.getByTestId("polling").waitFor();
    await lesson.runTo(LOST_DEPOSIT);
    await lesson.broken.first().waitFor();

    proxy.mode = "allow";
    await page.clock.fastForward(60_000);
    await page.getByTestId("polling").waitFor({ state: "detached" });
    await badge(page, "LIVE").waitFor();
  }));

test("an attendee without WebSockets follows the lab and votes, across an eviction", async (t) => {
  const server = await start({});
  t.after(() => server.stop());
  const room = await roomAtQuestion(server);
  await behindProxy(server.url, "reject", async (page) => {
    // The runtime evicts only an idle room, so the first poll is held back until then.
    const firstPoll = Promise.withResolvers();
    await page.route(/messages.*wait_ms=/, firstPoll.resolve, { times: 1 });
    await page.goto(`/room/${room.code}`);
    await page.getByTestId("polling").getByRole("button", { name: "Dismiss" }).click();
    await evict(server, "Room", room.code);
    await page.getByRole("radio", { name: STALE_WRITE.question.right }).check();
    await (await firstPoll.promise).continue();
    await until(async () => (await room.inspect()).poll.n_voted === 1);
    assert.deepEqual(await room.closeVoting(), ONE_RIGHT_VOTE);
    await page.getByTestId("split").waitFor();

    await room.lab.acquire({ holder: "Zoe" }, "job-lock");
    await holder(page).waitFor({ state: "attached" });
    assert.equal(await page.getByTestId("polling").count(), 0, "the notice stays dismissed");
    assert.equal((await room.inspect()).n_present, 2);
    await page.goto("about:blank");
    await until(async () => (await room.inspect()).n_present === 1);
  });
});
