// A worker thread that plays attendees who download a page. On the measuring thread, the downloads
// would delay its timestamps.

import { get } from "node:http";
import { parentPort } from "node:worker_threads";

/**
 * Fetches compressed files one by one, without decoding them.
 * @param {string[]} urls
 * @returns {Promise<void>}
 */
async function download(urls) {
  const headers = { "accept-encoding": "gzip, deflate" };
  for (const url of urls) {
    await new Promise((done, failed) =>
      get(url, { headers }, (body) => body.on("end", done).resume()).on("error", failed),
    );
  }
}

parentPort?.on("message", async (/** @type {{ urls: string[], attendees: number }} */ { urls, attendees }) => {
  await Promise.all(Array.from({ length: attendees }, () => download(urls)));
  parentPort?.postMessage("done", []);
});
