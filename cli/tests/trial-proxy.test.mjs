// The trial's fault proxy, in front of a mock server.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";

import { Door } from "../trial/door.mjs";
import { FAULTS } from "../trial/faults.mjs";
import { Lab } from "../trial/lab.mjs";
import { Watchdog } from "../trial/watchdog.mjs";
import { mockServer } from "./trial/mock.mjs";

const LIMIT = { timeout: 60_000 };
const LEASES = "kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases";

async function proxy(t, handle, fault) {
  const { url } = await mockServer(t, handle);
  const door = new Door(new Lab(url, "x"), "host-1", () => fault);
  const lab = await door.open();
  t.after(() => door.close().catch(() => {}));
  return { door, send: (path, init) => fetch(`${lab}/${path}`, { method: "POST", ...init }) };
}

test("requests with a query string are counted and forwarded unchanged", LIMIT, async (t) => {
  const urls = [];
  const { door, send } = await proxy(t, ({ url }) => void urls.push(url));
  const paths = ["resources/ledger/write?a=b/c", `${LEASES}?timeout=5s`];
  for (const path of paths) await send(path, { headers: { "content-type": "application/vnd.kubernetes.protobuf" } });
  assert.deepEqual(Object.fromEntries(door.counts), { write: 1, acquire: 1 });
  assert.deepEqual(
    urls,
    paths.map((path) => `/api/labs/x/${path}`),
  );
});

test("a percent-encoded path or an uppercase media type does not escape the faults", LIMIT, async (t) => {
  const { door, send } = await proxy(t);
  await send("%72esources/ledger/writ%65");
  await send("resources/ledger%2Fwrite");
  await send(LEASES, { headers: { "content-type": "application/vnd.kubernetes.Protobuf" } });
  assert.deepEqual(Object.fromEntries(door.counts), { write: 1, acquire: 1 });
});

test("a patch is an election only if it acquires or extends the lease", LIMIT, async (t) => {
  const { door, send } = await proxy(t);
  for (const [query, body, counts] of [
    ["fieldManager=a", '{"spec":{"holderIdentity": null}}', {}],
    ["dryRun=All", '{"spec":{"holderIdentity":"a"}}', {}],
    ["fieldManager=a&force=true", "spec:\n  holderIdentity: a", { acquire: 1 }],
    ["", '[{"op":"add","path":"/metadata/labels","value":{}}]', { acquire: 1 }],
    ["", '[{"op":"replace","path":"/spec/renewTime","value":"t"}]', { acquire: 1, renew: 1 }],
  ]) {
    await send(`${LEASES}/job?${query}`, { method: "PATCH", body });
    assert.deepEqual(Object.fromEntries(door.counts), counts, body);
  }
});

test("a watch is streamed, and closed when the client disconnects", LIMIT, async (t) => {
  let upstream;
  const { door, send } = await proxy(t, (_, response) => {
    response.flushHeaders();
    return (upstream = response);
  });
  for (const flag of ["watch=true", "watch=True", "a=b&watch=1"]) {
    const reader = (await send(`${LEASES}?${flag}`, { method: "GET" })).body.getReader();
    upstream.write("{}\n");
    assert.equal(Buffer.from((await reader.read()).value).toString(), "{}\n");
    assert.equal(door.watchdog.hasExpired({ startMs: -1, idleMs: -1 }), false);
    await Promise.all([once(upstream, "close"), reader.cancel()]);
  }
  await door.close();
});

test("the proxy sends its own User-Agent", LIMIT, async (t) => {
  const agents = new Set();
  const { door, send } = await proxy(t, ({ headers }) => void agents.add(headers["user-agent"]));
  await send("leases/job/acquire", { headers: { "user-agent": "Python-urllib/3.12" } });
  await door.close();
  assert.deepEqual([...agents], ["fencepost-trial"]);
});

const problem = (type) => JSON.stringify({ type: `urn:fencepost:problem:${type}` });

test("infrastructure errors invalidate the case, whichever request they hit", LIMIT, async (t) => {
  for (const [fail, message] of [
    [(response) => response.writeHead(403).end("error code: 1010"), /HTTP 403 .*error code: 1010/],
    [(response) => response.writeHead(502).end('{"error":"bad gateway"}'), /HTTP 502/],
    [(response) => response.writeHead(302).end(), /HTTP 302/],
    [(response) => response.writeHead(200, { "content-type": "text/html" }).end("Sign in"), /Sign in/],
    [(response) => response.writeHead(500).end(problem("internal")), /HTTP 500/],
    [(response) => response.writeHead(429).end(problem("used-up")), /HTTP 429/],
    [(response) => response.destroy(), /A request to .* failed/],
  ]) {
    for (const [method, path, fault] of [
      ["POST", "leases/job/acquire"],
      ["GET", LEASES],
      ["GET", `${LEASES}?watch=1`],
      ["POST", "resources/ledger/write", FAULTS.crashAfterStoring],
    ]) {
      const { door, send } = await proxy(t, ({ url }, response) => /leases|crash/.test(url) && fail(response), fault);
      await assert.rejects(send(path, { method }));
      await assert.rejects(door.close(), message);
    }
  }
});

test("Fencepost's own rejections reach the client", LIMIT, async (t) => {
  for (const [status, body] of [
    [400, problem("malformed")],
    [503, problem("unavailable")],
    [409, '{"kind":"Status"}'],
  ]) {
    const { door, send } = await proxy(
      t,
      ({ url }, response) => url.includes("leases") && response.writeHead(status).end(body),
    );
    const response = await send("leases/job/acquire");
    assert.deepEqual([response.status, await response.text()], [status, body]);
    await door.close();
  }
});

test("the watchdog times starts, restarts, idle clients and endless watches separately", async (t) => {
  t.mock.timers.enable({ apis: ["Date"] });
  const watchdog = new Watchdog();
  const expiresAfter = (ms) => {
    for (const [step, expected] of [
      [ms, false],
      [1, true],
    ]) {
      t.mock.timers.tick(step);
      assert.equal(watchdog.hasExpired({ startMs: 300_000, idleMs: 20_000 }), expected);
    }
  };
  expiresAfter(300_000);
  await watchdog.track(true, async () => {});
  expiresAfter(20_000);
  watchdog.reset();
  expiresAfter(300_000);
  void watchdog.track(false, () => new Promise(() => {}));
  expiresAfter(120_000);
});
