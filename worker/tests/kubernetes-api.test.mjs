// The Lease API responds like a real kube-apiserver, or rejects the request.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import {
  APPLY,
  JSON_PATCH,
  LEASES,
  MERGE,
  PROTOBUF,
  SCENARIOS,
  STRATEGIC,
  play,
  protobuf,
} from "./kubernetes/scenarios.mjs";
import { Lab, serverForTests, until } from "./support.mjs";

const holder = serverForTests();
const recording = readFileSync(new URL("kubernetes/scenarios.jsonl", import.meta.url), "utf8");
const recorded = recording
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));
/** The real server responds to some malformed bodies with a 500. */
const BAD_REQUEST = { code: 400, bodies: [{ status: "Failure", reason: "BadRequest" }] };

for (const scenario of Object.keys(SCENARIOS)) {
  test(`${scenario}: responses match kube-apiserver`, async () => {
    const lab = await Lab.create(holder.server);
    const actual = await play(scenario, `${holder.server.url}${lab.path}/kubernetes`);
    const expected = recorded.filter((response) => response.scenario === scenario);
    assert.deepEqual(
      actual.map((response) => ({ scenario, ...response })),
      expected.map((response) => (response.code === 500 ? { ...response, ...BAD_REQUEST } : response)),
    );
  });
}

/** Creates a lab with the Lease `jobs`, at version 1. */
async function setUp() {
  const lab = await Lab.create(holder.server);
  const url = (path) => `${holder.server.url}${lab.path}/kubernetes${LEASES}${path}`;
  const send = (method, path, body, type = "application/json", accept = "*/*") =>
    lab.call(method, `/kubernetes${LEASES}${path}`, body, { "content-type": type, accept });
  const { body: jobs } = await send("POST", "", { metadata: { name: "jobs" }, spec: { holderIdentity: "a" } });
  async function* watch(query) {
    const { body } = await fetch(url(`?watch=1&${query}`));
    let rest = "";
    for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
      const lines = (rest + chunk).split("\n");
      rest = lines.pop();
      for (const { type, object } of lines.map((line) => JSON.parse(line))) {
        yield `${type} ${object.code ?? object.metadata.resourceVersion}`;
      }
    }
  }
  return { lab, url, send, jobs, watch };
}

test("an out-of-range timestamp gets a 400 and does not affect another lab", async () => {
  const [{ url }, other] = [await setUp(), await Lab.create(holder.server)];
  const { token } = await other.acquire({ holder: "A" });
  const waiting = other.acquire({ holder: "B", request_id: "b", wait_ms: 20_000 });
  await until(async () => (await other.log()).some(({ kind }) => kind === "waiter_queued"));
  for (const time of [{ 1: 1.8e15 }, { 1: 1e13 }, { 1: -1e13 }, { 1: 1.8e12 }, { 2: -1 }, { 2: 1e9 }]) {
    for (const tag of [3, 4]) {
      const body = protobuf("Lease", { 1: { 1: "bad" }, 2: { [tag]: time } });
      const response = await fetch(url(""), { method: "POST", headers: { "content-type": PROTOBUF }, body });
      assert.equal(response.status, 400);
      assert.match((await response.json()).message, /Time is out of range/);
    }
  }
  await other.ask("leases/orders/release", { token });
  await waiting;
});

test("unsupported and oversized requests are rejected and change nothing", async () => {
  const { send, jobs } = await setUp();
  assert.match((await send("POST", "", { metadata: { generateName: "a-" } })).body.metadata.name, /^a-\w{5}$/);
  const copies = (path) => Array.from({ length: 60 }, (_, n) => ({ op: "copy", from: "/spec", path: path(n) }));
  for (const [code, ...request] of [
    [422, "PATCH", "/jobs", { metadata: { finalizers: ["a.io/b"] } }, MERGE],
    [400, "PATCH", "/jobs", { spec: { $patch: "replace" } }, STRATEGIC],
    [415, "PATCH", "/jobs?fieldManager=a", "kind: Lease", APPLY],
    [413, "PATCH", "/jobs", copies((n) => `/spec/${n}`), JSON_PATCH],
    [413, "PATCH", "/jobs", copies(() => "/spec/a"), JSON_PATCH],
    [422, "PATCH", "/jobs", [{ op: "replace", path: "", value: 1 }], JSON_PATCH],
    [422, "DELETE", "/jobs", { propagationPolicy: "Foreground" }],
    [422, "DELETE", "/jobs?orphanDependents=true"],
    [415, "DELETE", "/jobs", "dryRun: [All]", "application/yaml"],
    [406, "DELETE", "/jobs", {}, undefined, PROTOBUF],
    [405, "DELETE", ""],
    [422, "GET", "?limit=1"],
    [422, "GET", "?watch=1&sendInitialEvents=true"],
    [400, "GET", "?watch=1&resourceVersion=x"],
    [400, "GET", "?labelSelector=a>1"],
    [410, "GET", "?resourceVersion=1&resourceVersionMatch=Exact"],
    [410, "GET", "/jobs?resourceVersion=9"],
  ]) {
    const { status, body, text } = await send(...request);
    assert.deepEqual([status, body.kind], [code, "Status"], `${JSON.stringify(request)}: ${text}`);
  }
  assert.deepEqual((await send("GET", "/jobs")).body, jobs);
});

test("any unknown field name fits in a warning header", async () => {
  const { send } = await setUp();
  const { status, headers } = await send("PATCH", "/jobs", { ["\r\n\0é".repeat(999)]: 1 }, MERGE);
  assert.equal(status, 200);
  assert.match(headers.get("warning"), /^299 - "unknown field [ -~]{1,400}$/);
});

test("concurrent patches all apply, but only one apply from a version wins", async () => {
  const { send, jobs } = await setUp();
  const names = [..."abcdefghijkl"];
  const race = async (request) => (await Promise.all(names.map(request))).map(({ status }) => status).toSorted();
  const apply = (holderIdentity) => ({ ...jobs, metadata: { resourceVersion: "1" }, spec: { holderIdentity } });
  const applied = await race((name) => send("PATCH", `/jobs?fieldManager=${name}&force=1`, apply(name), APPLY));
  assert.deepEqual(applied, [200, ...Array(11).fill(409)]);
  await race((name) => send("PATCH", "/jobs", { metadata: { labels: { [name]: "" } } }, MERGE));
  assert.deepEqual(Object.keys((await send("GET", "/jobs")).body.metadata.labels), names);
});

test("a delayed renewal does not restore a deleted Lease", async () => {
  const { lab, send, jobs } = await setUp();
  await lab.control("apiserver/kubernetes", "faults", [{ message: "put", action: "delay", delay_ms: 1_000, times: 1 }]);
  const renewal = send("PUT", "/jobs", jobs);
  await until(async () => (await lab.inspect("apiservers/kubernetes")).faults.length === 0);
  await send("DELETE", "/jobs");
  await renewal;
  assert.equal((await send("GET", "/jobs")).status, 404);
});

test("a watch stays open and streams events", async () => {
  const { send, watch } = await setUp();
  const events = watch("");
  assert.equal((await events.next()).value, "ADDED 1");
  await send("PATCH", "/jobs", { spec: { holderIdentity: "b" } }, MERGE);
  await send("DELETE", "/jobs");
  assert.equal((await events.next()).value, "MODIFIED 2");
  assert.equal((await events.next()).value, "DELETED 3");
  await events.return();
});

test("a watch that cannot be replayed gets a 410 event", async () => {
  const { send, watch } = await setUp();
  await send("PATCH", "/jobs", { metadata: { labels: { app: "a" } } }, MERGE);
  for (const query of ["resourceVersion=9", "resourceVersion=1&labelSelector=!app"]) {
    assert.deepEqual(await Array.fromAsync(watch(query)), ["ERROR 410"]);
  }
});

test("a watch reports a deletion from before a restart, and lasts until its timeout", async () => {
  const { lab, watch } = await setUp();
  await lab.ask("apiservers/kubernetes/delete", { name: "jobs" });
  await holder.server.restart();
  const startedMs = Date.now();
  assert.deepEqual(await Array.fromAsync(watch("resourceVersion=1&timeoutSeconds=1")), ["DELETED 2"]);
  assert.ok(Date.now() - startedMs >= 900);
  assert.doesNotMatch(holder.server.log(), /panicked|Critical|code had hung/);
});

test("discovery tells kubectl that the server validates fields", async () => {
  const { lab } = await setUp();
  const { paths } = await lab.inspect("kubernetes/openapi/v3");
  const document = await lab.inspect(`kubernetes${paths["apis/coordination.k8s.io/v1"].serverRelativeURL}`);
  assert.equal(Object.values(document.paths)[0].patch.parameters[0].name, "fieldValidation");
});
