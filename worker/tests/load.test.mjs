// Many callers at once: everybody gets a turn.
//
// The local runtime looks for new requests and for timers only when nothing is left to do.
// During a burst, and the work behind its answers, that was never: whoever came later waited
// until its end, and could be cut off before.

import assert from "node:assert/strict";
import { test } from "node:test";

import { start } from "../server.mjs";
import { Lab, serverForTests, UNHURRIED } from "./support.mjs";

const holder = serverForTests();

const LEGS = [
  { account: "a", delta: -1 },
  { account: "b", delta: 1 },
];

test("whoever comes while a burst is worked on is heard before its end", async () => {
  const lab = await Lab.create(holder.server);
  for (const { account } of LEGS) await lab.ask(`accounts/${account}/open`, { balance: 1_000 });
  let isOver = false;
  const transfers = Array.from({ length: 48 }, (_, n) => lab.ask(`transactions/t${n}/run`, { legs: LEGS, ...UNHURRIED }));
  const burst = Promise.all(transfers).then(() => (isOver = true));
  // Without turns it is one.
  let heard = 0;
  while (!isOver) {
    await (await holder.server.fetch("/api/health")).text();
    heard += isOver ? 0 : 1;
  }
  await burst;
  assert.ok(heard >= 3, `${heard} were heard`);
});

test("a local server sends API responses uncompressed, and a deployment leaves that to Cloudflare", async (t) => {
  const deployment = await start({ isLocal: false });
  t.after(() => deployment.stop());
  for (const path of ["/api/health", "/api/openapi.json"]) {
    const encodingAt = async (server) => {
      const response = await server.fetch(path, { headers: { "accept-encoding": "gzip" } });
      await response.json();
      return response.headers.get("content-encoding");
    };
    assert.deepEqual([await encodingAt(holder.server), await encodingAt(deployment)], ["identity", "gzip"], path);
  }
});
