// What every answer says to a browser beside its content.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Lab, serverForTests } from "./support.mjs";

const holder = serverForTests();

test("pages allow only same-origin scripts and send no referrer", async () => {
  for (const path of ["/", "/lessons/the-paused-holder", "/labs/q", "/nothing", "/lessons/index.json"]) {
    const { headers } = await holder.server.fetch(path);
    const policy = new Map(headers.get("content-security-policy").split("; ").map((rule) => rule.split(/ (.*)/)));
    assert.equal(policy.get("default-src"), "'self'", path);
    assert.equal(policy.get("script-src"), "'self' 'wasm-unsafe-eval'");
    assert.deepEqual([policy.get("object-src"), policy.get("base-uri")], ["'none'", "'self'"]);
    assert.equal(headers.get("referrer-policy"), "no-referrer");
    assert.equal(headers.get("x-content-type-options"), "nosniff");
  }
});

test("an alias redirects temporarily, and keeps its query", async () => {
  const { status, headers } = await holder.server.fetch("/workshop?a=1", { redirect: "manual" });
  assert.equal(status, 302);
  const { pathname, search } = new URL(headers.get("location"), holder.server.url);
  assert.deepEqual([pathname, search], ["/room", "?a=1"]);
});

test("an answer of the API is kept nowhere and taken for nothing else", async () => {
  const lab = await Lab.create(holder.server);
  for (const path of ["/api/health", "/api/nothing", `/api/labs/${lab.id}`, `/api/labs/${lab.id}/leases/none`]) {
    const { headers } = await holder.server.fetch(path);
    assert.match(headers.get("content-type"), /^application\/(problem\+)?json$/, path);
    assert.deepEqual([headers.get("cache-control"), headers.get("x-content-type-options")], ["no-store", "nosniff"]);
  }
});
