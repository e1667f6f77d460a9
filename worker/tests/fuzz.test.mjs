// A few thousand malformed requests at every route: each is answered, none with a 5xx that
// nobody injected, and the lab still works. FUZZ_SEED and FUZZ_REQUESTS repeat or lengthen.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Lab, assertNumbered, assertProblem, serverForTests } from "./support.mjs";

const KUBERNETES = "/api/labs/{lab}/kubernetes";
const holder = serverForTests();
const seed = Number(process.env.FUZZ_SEED ?? 20260420);
const nRequests = Number(process.env.FUZZ_REQUESTS ?? 4000);

/** Numbers from 0 to 1, the same for the same seed (mulberry32). */
function randomFrom(state) {
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

/**
 * Every route of a lab, as the API describes itself: method, path, a body that it takes, and the
 * members that the body may have.
 */
async function routesOf(server) {
  const { paths, components } = await (await server.fetch("/api/openapi.json")).json();
  const routes = [];
  for (const [path, methods] of Object.entries(paths)) {
    // The Kubernetes paths have their own test below.
    if (!path.startsWith("/api/labs/{lab}") || path.startsWith(KUBERNETES)) continue;
    for (const [method, { requestBody, parameters }] of Object.entries(methods)) {
      const { schema, example } = requestBody?.content["application/json"] ?? {};
      const members = Object.keys(components.schemas[schema?.$ref?.split("/").at(-1)]?.properties ?? {});
      const kinds = parameters.find(({ name }) => name === "kind")?.schema.pattern.match(/[a-z]+/g) ?? [""];
      for (const kind of kinds) {
        const named = path.replace("/api/labs/{lab}", "").replace("{kind}", kind);
        routes.push([method.toUpperCase(), named.replace("{name}", "orders").replace("{id}", "1"), example, members]);
      }
    }
  }
  return routes;
}

const METHODS = ["GET", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "HEAD"];
const VALUES = [
  null, true, false, -1, 0, 0.5, 1e21, -1e21, 2 ** 53, -(2 ** 53), "", " ", "x", "\u0000", "ü", "😀", "\ud800",
  "x".repeat(70), "x".repeat(5000), "__proto__", "' OR 1=1 --", [], {}, [[]], { a: {} }, "now", "9007199254740993",
];
const RAW = [
  "", " ", "{", "}", "[", "nul", "NaN", "1e999", '"', "{}{}", '{"a":1,}', "\u0000", "\ufeff{}", "[".repeat(3000),
  '{"a":'.repeat(500), "-", "0x10", "01", '{"ttl_ms":18446744073709551616}', '{"__proto__":{"x":1}}',
];
const HEADERS = ["{", "null", "[]", '{"lamport":1e99}', '{"events":[{}]}', '{"from":1}', "x".repeat(3000), '{"events":[{"kind":"noted"}]}'];
const NAMES = ["Orders", "%00", "..", "%2e%2e", "a%2Fb", "ü", "x".repeat(300), "", "%", "?", "orders;", "-", "orders%20"];

function mutate(random, value, members = []) {
  const pick = (list) => list[Math.floor(random() * list.length)];
  if (value === null || typeof value !== "object" || random() < 0.15) return pick(VALUES);
  const copy = Array.isArray(value) ? [...value] : { ...value };
  const keys = Object.keys(copy);
  const key = pick(keys);
  const choice = random();
  if (key === undefined || choice < 0.15) copy[pick([...members, "more", "__proto__x"])] = pick(VALUES);
  else if (choice < 0.3) delete copy[key];
  else copy[key] = mutate(random, copy[key]);
  return Array.isArray(copy) ? copy.filter(() => true) : copy;
}

function request(random, routes) {
  const pick = (list) => list[Math.floor(random() * list.length)];
  let [method, path, body, members] = pick(routes);
  const headers = { "content-type": "application/json" };
  let text = body === undefined ? undefined : JSON.stringify(mutate(random, body, members));
  if (random() < 0.15) text = pick(RAW);
  if (random() < 0.1) headers["content-type"] = pick(["text/plain", "application/xml", "multipart/form-data"]);
  if (random() < 0.15) headers["fencepost-trace"] = pick(HEADERS);
  if (random() < 0.1) method = pick(METHODS);
  if (random() < 0.15) path = path.replace(/[^/]+$/, () => pick(NAMES));
  if (random() < 0.1) path = path.replace("orders", () => pick(NAMES));
  if (random() < 0.05) path += pick(["/", "//", "?after=x", "?limit=-1", "#x", "/..", "/a/b/c/d/e/f"]);
  if (method === "GET" || method === "HEAD") text = undefined;
  // Deleting the lab is well formed.
  if (method === "DELETE" && /^\/?[?#]?[^/]*$/.test(path)) method = "PATCH";
  return { method, path, headers, body: text };
}

test(`${nRequests} malformed requests (seed ${seed})`, { timeout: 300_000 }, async () => {
  const { server } = holder;
  const lab = await Lab.create(server);
  const bystander = await Lab.create(server);
  await bystander.acquire({ holder: "A" });
  const random = randomFrom(seed);
  const routes = await routesOf(server);
  const requests = Array.from({ length: nRequests }, () => request(random, routes));
  const counts = {};

  const one = async ({ method, path, headers, body }) => {
    const label = `${method} ${path} ${JSON.stringify(headers)} ${String(body).slice(0, 300)}`;
    const response = await server
      .fetch(lab.path + path, { method, headers, body, signal: AbortSignal.timeout(15_000) })
      .catch((error) => assert.fail(`${label}: ${error}, ${error.cause}`));
    const text = await response.text();
    counts[response.status] = (counts[response.status] ?? 0) + 1;
    // A crash or a fault is injected here and there; nothing else may fail on our side.
    if (response.status >= 500) assert.match(text, /"reason":"(crashed|down|unreachable|lost)"/, label);
    else if (response.status >= 400 && method !== "HEAD" && lab.path.startsWith("/api/labs/")) {
      if (response.headers.get("content-type")?.startsWith("application/problem+json")) {
        assert.ok(JSON.parse(text).detail.length > 0, label);
      }
    }
  };
  for (let n = 0; n < requests.length; n += 8) {
    await Promise.all(requests.slice(n, n + 8).map(one));
  }

  assert.ok(counts[400] > nRequests / 4, JSON.stringify(counts));
  // The lab still answers, its log is whole, and nobody else noticed.
  await lab.control("lease/fresh", "clock", { offset_ms: 0 });
  assert.equal((await lab.acquire({ holder: "A" }, "fresh")).outcome, "granted");
  assertNumbered(await lab.log());
  const other = await bystander.inspect("leases/orders");
  assert.deepEqual([other.record.lease.token, other.incarnation], [1, 1]);
  assertProblem(await lab.call("POST", "/leases/orders/acquire", "{"), 400);
  // Only the log of a runtime that has ended is whole.
  await server.restart();
  assert.doesNotMatch(server.log(), /panicked|Critical|code had hung/);
});

test(`malformed Kubernetes requests get a declared status (seed ${seed})`, { timeout: 300_000 }, async () => {
  const { server } = holder;
  const lab = await Lab.create(server);
  const random = randomFrom(seed);
  const pick = (list) => list[Math.floor(random() * list.length)];
  const { paths } = await (await server.fetch("/api/openapi.json")).json();
  const leases = "/kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases";
  const create = (name) => lab.call("POST", leases, { metadata: { name }, spec: { holderIdentity: "a" } });
  const queryValues = ["", "All", "true", "false", "1", "-1", "1e99", "%", "%00", "a=b", "a in (", "x".repeat(300)];
  const statuses = new Set();

  const send = async (template, method, { parameters, responses }, [type, { example } = {}]) => {
    const name = (usual) => () => (random() < 0.1 ? pick(NAMES) : usual);
    const path = template.replace("{lab}", lab.id).replace("{namespace}", name("default")).replace("{name}", name("jobs"));
    const chosen = parameters.filter((parameter) => parameter.in === "query" && random() < 0.25);
    const query = chosen.map((parameter) => `${parameter.name}=${pick(queryValues)}`);
    if (type?.includes("apply") && random() < 0.8) query.push("fieldManager=fuzz");
    let body = type && (example && random() < 0.8 ? JSON.stringify(mutate(random, example)) : pick(RAW));
    if (type?.includes("protobuf")) body = `k8s\0${body}`;
    const url = `${path}?${query.join("&")}`;
    const label = `${method} ${url} ${type} ${body?.slice(0, 300)}`;
    const headers = type ? { "content-type": type } : {};
    const response = await server.fetch(url, { method, headers, body, signal: AbortSignal.timeout(90_000) });
    statuses.add(response.status);
    assert.ok(response.status < 500 && response.status in responses, `${response.status}: ${label}`);
    // A successful watch stays open.
    if (response.ok) return url.includes("watch=") ? response.body?.cancel() : response.text();
    const { kind, code, message } = await response.json();
    assert.deepEqual([kind, code, message?.length > 0], ["Status", response.status, true], label);
  };
  for (const [path, methods] of Object.entries(paths).filter(([path]) => path.startsWith(KUBERNETES))) {
    for (const [method, operation] of Object.entries(methods)) {
      for (const content of operation.requestBody ? Object.entries(operation.requestBody.content) : [[]]) {
        for (let round = 0; round < (path.includes("/leases") ? nRequests / 500 : 1); round++) {
          await create("jobs");
          await Promise.all(Array.from({ length: 8 }, () => send(path, method.toUpperCase(), operation, content)));
        }
      }
    }
  }

  for (const status of [200, 400, 409, 422]) assert.ok(statuses.has(status), `no request got ${status}`);
  assert.equal((await create("fresh")).status, 201);
  assertNumbered(await lab.log());
  await server.restart();
  assert.doesNotMatch(server.log(), /panicked|Critical|code had hung/);
});
