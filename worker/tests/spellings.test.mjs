// Equivalent spellings of a request get the same response: RFC 9110, and RFC 3986 for URLs.

import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";
import { test } from "node:test";

import { assertProblem, call, Lab, serverForTests } from "./support.mjs";

const LEASES = "/kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases";
const holder = serverForTests();

const encode = (text) => text.replace(/[\w.~-]/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
const leaseNamed = (name) => ({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name } });

/** Returns the status. Unlike `fetch`, this sends the headers as they are written, and the body in chunks. */
async function send(method, path, headers, chunks = []) {
  const outgoing = request(holder.server.url + path, { method, headers, agent: false });
  for (const chunk of chunks) outgoing.write(chunk);
  outgoing.end();
  const [response] = await Promise.race([once(outgoing, "response"), once(outgoing, "upgrade")]);
  response.destroy();
  return response.statusCode;
}

test("HEAD has the status and content type of GET", async () => {
  const lab = await Lab.create(holder.server);
  await lab.acquire({ holder: "A" });
  const { code } = (await call(holder.server, "POST", "/api/rooms")).body;
  const inLab = [
    ["", "/events", "/socket", "/leases/orders", "/leases/missing", "/leases/orders/acquire"],
    ["/objects/lease/orders/tables", "/objects/lease/orders/outbox", "/kubernetes/config", "/kubernetes/healthz"],
    [LEASES, `${LEASES}/missing`, `${LEASES}?watch=1&resourceVersion=999`],
  ].flat();
  for (const path of [
    ...["health", "usage", "access", "openapi.json", "labs", `rooms/${code}`].map((path) => `/api/${path}`),
    ...inLab.map((path) => lab.path + path),
  ]) {
    const [get, head] = [await call(holder.server, "GET", path), await call(holder.server, "HEAD", path)];
    assert.equal(head.status, get.status, path);
    assert.equal(head.headers.get("content-type"), get.headers.get("content-type"), path);
  }
});

test("a percent-encoded path or query names the same object or parameter", async () => {
  const lab = await Lab.create(holder.server);
  const encoded = new Lab(holder.server, encode(lab.id));
  await lab.acquire({ holder: "A" }, "a-b.c");
  assert.equal((await encoded.acquire({ holder: "B" }, encode("a-b.c"))).outcome, "refused");
  assert.equal((await encoded.inspect(encode("events?limit=1"))).events.length, 1);
  assertProblem(await lab.call("GET", encode("/events?limit=5001")), 400);
  for (const query of ["?", "?&"]) assert.equal(await send("GET", `${lab.path}/events${query}`), 200);
  await lab.call("POST", LEASES, leaseNamed("a-b"));
  assert.equal((await encoded.call("GET", encode(`${LEASES}/a-b`))).body.metadata.name, "a-b");
  const socket = await encoded.socket(encode("1"));
  await socket.reaches(2);
  assert.equal(socket.events[0].seq, 2);
  await socket.close();
});

test("percent-encoding is decoded once, and does not make a read-only ID writable", async () => {
  const lab = await Lab.create(holder.server);
  for (const path of ["/%2565vents", "/%%365vents", "/leases%2Forders"])
    assertProblem(await lab.call("GET", path), 404, /No endpoint/);
  const viewer = new Lab(holder.server, encode((await lab.inspect()).view));
  assert.ok(!JSON.stringify(await viewer.inspect()).includes(lab.id));
  assertProblem(await viewer.call("DELETE", ""), 403);
});

test("a chunked body is accepted with any spelling of its media type", async () => {
  const { path } = await Lab.create(holder.server);
  for (const [method, target, type, body, status] of [
    ["POST", "/leases/a/acquire", "Application/JSON", { holder: "A", ttl_ms: 1000 }, 200],
    ["POST", LEASES, 'Application/JSON ; Charset="UTF-8"', leaseNamed("a"), 201],
    ["PATCH", `${LEASES}/a`, "APPLICATION/Merge-Patch+JSON;", { spec: { holderIdentity: "A" } }, 200],
  ]) {
    const headers = { "Content-Type": type, "Transfer-Encoding": "Chunked", "Fencepost-From": " \tA\t " };
    assert.equal(await send(method, path + target, headers, JSON.stringify(body)), status, type);
  }
});

test("Accept is negotiated by weight, specificity and order", async () => {
  const lab = await Lab.create(holder.server);
  for (const [accept, expected] of [
    ["", "LeaseList"],
    ["Application/JSON", "LeaseList"],
    ["text/html, *; q=.2, */*; q=.2", "LeaseList"],
    [', application/json ; AS="Table" ,, application/json', "Table"],
    ["application/json, application/json;as=Table", "LeaseList"],
    ["application/json;Q=0.45, application/json;as=Table;q=0.5", "Table"],
    ["application/json;as=Table;q=0, */*", "LeaseList"],
    ['application/json;note="a;as=Table"', "LeaseList"],
    ['text/html;note="a,*/*,b"', "NotAcceptable"],
    ["*/*, application/json;q=0", "NotAcceptable"],
  ]) {
    const { body } = await lab.call("GET", LEASES, undefined, { accept });
    assert.equal(body.reason ?? body.kind, expected, accept);
  }
});

test("Forwarded may have empty elements and quoted separators", async () => {
  const lab = await Lab.create(holder.server);
  const forwarded = ', note="a,b;host=c";Proto=HTTPS;Host="proxy\\.test:8443", host=inner.test';
  const { text } = await lab.call("GET", "/kubernetes/config", undefined, { forwarded });
  assert.match(text, /server: "https:\/\/proxy\.test:8443\//);
});

test("a WebSocket handshake is case-insensitive, but needs a single protocol", async () => {
  const { path } = await Lab.create(holder.server);
  const handshake = {
    connection: "keep-alive, UPGRADE",
    "sec-websocket-version": "13",
    "sec-websocket-key": btoa("fencepost socket"),
  };
  for (const [upgrade, status] of [
    [" WebSocket ", 101],
    ["h2c, websocket", 426],
  ]) {
    assert.equal(await send("GET", `${path}/socket`, { ...handshake, upgrade }), status, upgrade);
  }
});
