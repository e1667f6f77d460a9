// Without a network: the pages open, and a lesson goes on in the page. A server of its own, since it
// is switched off.

import assert from "node:assert/strict";
import { test } from "node:test";

import { start } from "../../worker/server.mjs";
import { SERVER_DOWN } from "./errors.mjs";
import { browserForTests } from "./pages.mjs";
import { HOLDER } from "./published.mjs";

// The headless shell cannot install apps, so it would report no installability errors.
const browser = browserForTests({ full: true });

test("once a page has been open, every page opens without a server", async () => {
  const server = await start();
  try {
    await browser.visit({ baseURL: server.url, serviceWorkers: "allow", networkErrors: SERVER_DOWN }, async (page) => {
      await page.goto("/lessons/one-name-one-writer");
      await page.evaluate(() => navigator.serviceWorker.ready);
      await server.stop();

      // One that has never been open.
      await page.goto("/lessons/the-paused-holder");
      await page.getByTestId("badge").getByText("READY").waitFor();
      await page.keyboard.press("ArrowRight");
      await page.getByText(HOLDER.first.caption).first().waitFor();
      await page.getByTestId("badge").getByText("SIMULATED").waitFor();
      await page.goto("/claims");
      assert.match(await page.getByRole("heading", { level: 1 }).innerText(), /claim/i);
    });
  } finally {
    await server.stop();
  }
});

test("a browser can install it", async () => {
  await browser.visit({}, async (page) => {
    await page.goto("/");
    const client = await page.context().newCDPSession(page);
    const { errors, data } = await client.send("Page.getAppManifest");
    assert.deepEqual(errors, []);
    assert.equal(JSON.parse(data).name, "Fencepost");
    const { installabilityErrors } = await client.send("Page.getInstallabilityErrors");
    // A window of its own profile, as tests have, is never offered it.
    assert.deepEqual(installabilityErrors.map((one) => one.errorId).filter((id) => id !== "in-incognito"), []);
  });
});

test("a page whose program was missing while a release spread starts by itself", async () => {
  await browser.visit({ networkErrors: [404] }, async (page) => {
    // The page's own request, and the look at what the browser has kept of it.
    let n_missing = 2;
    await page.route("**/app-*.js", (route) => {
      return n_missing-- > 0 ? route.fulfill({ status: 404 }) : route.continue();
    });
    await page.goto("/labs");
    await page.getByRole("button", { name: "Create a lab" }).waitFor();
  });
});
