// Records what a release stores, shares and exports, by using its build in a browser.
//
//   cargo xtask package
//   node frontend/e2e/stored/record.mjs
//
// Writes the folder `stored/VERSION`, with the version in package.json. stored.spec.mjs opens it.
// FENCEPOST_BUILD and FENCEPOST_DIST select another build of that version.

import { test } from "node:test";

import { startServer } from "./record/server.mjs";

// The page objects read the URL, and fetch lessons from it, as soon as they are imported.
const server = await startServer();
process.env.FENCEPOST_URL = server.url;
const { browserForTests } = await import("../pages.mjs");
const { Fixture } = await import("./record/fixture.mjs");
const { RECORDERS } = await import("./record/recorders.mjs");

const browser = browserForTests({ screenshots: true });

test("records this release", async (t) => {
  t.after(() => server.stop());
  const fixture = new Fixture();
  for (const record of RECORDERS) await browser.visit({}, (page) => record(fixture, page, browser));
  fixture.write();
});
