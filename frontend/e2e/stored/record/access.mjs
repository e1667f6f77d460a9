// Records a private deployment's invitation link, and the access code that it saves.

import { startServer } from "./server.mjs";

/** Has characters that a link must percent-encode. */
const CODE = "example&100%#code";

/** @type {import("./recorders.mjs").Recorder} */
export async function recordAccess(fixture, page) {
  const server = await startServer({ ACCESS_CODE: CODE });
  try {
    await page.goto(`${server.url}/status#access=${encodeURIComponent(CODE)}`);
    await page.getByText("Show the invitation link").click();
    const url = await page.getByText("#access=").innerText();
    const sample = { view: "access", expected: { code: CODE } };
    fixture.add({ title: "an invitation link has its access code", ...sample, url });
    const storage = await fixture.addStorage("access", page);
    fixture.add({ title: "a saved access code is sent to the server", ...sample, storage, url: "/" });
    await page.goto("about:blank");
  } finally {
    await server.stop();
  }
}
