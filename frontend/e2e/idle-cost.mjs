// Measures what a forgotten tab costs when it polls. See docs/performance.md.
//
// The rate is measured in real time. Then the page's clock is advanced until the page pauses.

import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { joinRoom } from "../../worker/tests/room-client.mjs";
import { Lab, call } from "../../worker/tests/support.mjs";
import { officeProxy } from "./office-proxy.mjs";
import { baseURL, browserForTests } from "./pages.mjs";
import { roomAtQuestion, serverAt } from "./scripted-room.mjs";

/** Four full long polls. */
const SAMPLE_MS = 100_000;
const MINUTE_MS = 60_000;
const MINUTES_MAX = 180;

const browser = browserForTests();
const server = serverAt(baseURL);

const PATHS = {
  "own lab": async () => `/labs/${(await Lab.create(server)).id}`,
  "room at a lesson": async () => `/room/${(await roomAtQuestion(server)).code}`,
  async "room after its workshop"() {
    const { code, key } = (await call(server, "POST", "/api/rooms")).body;
    const presenter = await joinRoom(baseURL, code, { key });
    await presenter.go("end");
    presenter.close();
    return `/room/${code}`;
  },
};

async function measure(page, proxy) {
  await page.getByTestId("polling").waitFor();
  await sleep(5_000);
  proxy.requests.length = 0;
  await sleep(SAMPLE_MS);
  const requests = proxy.requests.splice(0);
  const held = new Set(requests.filter((line) => line.includes("wait_ms=25000")).map((line) => line.split("?")[0]));
  let minutes = Math.round(SAMPLE_MS / MINUTE_MS);
  for (; minutes < MINUTES_MAX && !(await page.getByTestId("paused").isVisible()); minutes += 1) {
    await page.clock.fastForward(MINUTE_MS);
    await sleep(100);
  }
  await sleep(1_000);
  proxy.requests.length = 0;
  await sleep(30_000);
  return [
    `${(requests.length * 60 * MINUTE_MS) / SAMPLE_MS} requests an hour`,
    `${held.size} Durable Objects kept active`,
    minutes < MINUTES_MAX ? `pauses after ${minutes} minutes` : "does not pause",
    `${proxy.requests.length} requests in the next 30 seconds`,
  ].join(", ");
}

test("forgotten tabs", (t) =>
  Promise.all(
    Object.entries(PATHS).map(async ([name, path]) => {
      const proxy = await officeProxy(baseURL, "reject");
      t.after(proxy.close);
      await browser.visit({ baseURL: proxy.url, networkErrors: ["WebSocket"] }, async (page) => {
        await page.clock.install();
        await page.goto(await path());
        t.diagnostic(`${name}: ${await measure(page, proxy)}`);
      });
    }),
  ));
