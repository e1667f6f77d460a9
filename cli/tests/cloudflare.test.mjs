// The mock account rejects what Cloudflare would, so that the deploy tests notice it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Cloudflare } from "./cloudflare.mjs";

async function put(cloudflare, path, body) {
  const url = `${cloudflare.env.CLOUDFLARE_API_BASE_URL}/accounts/ours/workers/${path}`;
  return (await fetch(url, { method: "PUT", body })).json();
}

test("the mock rejects an upload with a redirect rule that Cloudflare's parser skips", async (t) => {
  const cloudflare = await Cloudflare.start(t);
  const upload = (rules) => {
    const form = new FormData();
    const assets = { config: { _redirects: rules } };
    form.set("metadata", JSON.stringify({ bindings: [], migrations: { new_tag: "v1" }, assets }));
    return put(cloudflare, "scripts/site", form);
  };
  const afterWildcard = Array.from({ length: 100 }, (_, n) => `/${n} /new 302`).join("\n");
  for (const [rules, message] of [
    ["/* /index.html 200", /Infinite loop/],
    ["/old /new 302\n/old /newer 302", /duplicate rule/],
    ["/old /new 404", /status codes/],
    ["/old", /tokens/],
    ["/old https://example.test/ 200", /relative paths/],
    [`/labs/* /labs 200\n${afterWildcard}`, /number of dynamic rules/],
  ]) {
    const { errors } = await upload(rules);
    assert.equal(errors[0]?.code, 100324, rules);
    assert.match(errors[0].message, message);
  }
  assert.equal(cloudflare.workers.size, 0);
  assert.ok((await upload(`${afterWildcard}\n/labs/* /labs 200\n`)).success);
});

test("the mock registers a subdomain only if it is a DNS label in lowercase", async (t) => {
  const cloudflare = await Cloudflare.start(t);
  const register = async (subdomain) => (await put(cloudflare, "subdomain", JSON.stringify({ subdomain }))).success;
  for (const name of ["", "Ours", "a b", "a.b", "a_b", "-a", "a-", "a".repeat(64)]) {
    assert.equal(await register(name), false, name);
  }
  for (const name of ["a", "1-a", "a".repeat(63)]) assert.equal(await register(name), true, name);
});
