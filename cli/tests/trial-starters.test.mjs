// A forgotten starter client must not use up a deployment's daily quota.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";

import { settings } from "../trial/cases.mjs";
import { launch, mockServer } from "./trial/mock.mjs";

for (const [extension, interpreter] of Object.entries({ mjs: process.execPath, py: "python3", sh: "sh" })) {
  const options = { timeout: 60_000, skip: Boolean(spawnSync(interpreter, ["--version"]).error) };
  for (const task of ["count", "pay", "lead"]) {
    const name = `${task}.${extension}`;
    test(`${name} sets a User-Agent, backs off on 503 and stops on 404`, options, async (t) => {
      const statuses = [200, 503, 503, 503, 503, 404];
      const requests = [];
      const { url } = await mockServer(t, ({ headers }, response) => {
        const status = statuses[requests.length] ?? 404;
        requests.push({ at: performance.now(), agent: headers["user-agent"] });
        return status !== 200 && response.writeHead(status).end("the reason");
      });
      const env = { ...settings(3), LAB: url, NAME: "a", SECONDS: "60" };
      const file = join(import.meta.dirname, "../trial/starters", name);
      assert.deepEqual(await launch(t, [interpreter, file], { env }).result, {
        code: 1,
        output: "HTTP 404: the reason\n",
      });
      assert.deepEqual(
        requests.map(({ agent }) => agent),
        statuses.map(() => "fencepost-starter"),
      );
      assert.ok(requests[5].at - requests[4].at > 350, "the fourth delay is at least 8 times 50 ms");
    });
  }
}
