// Tests authentication, input validation and error responses.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { gzipSync } from "node:zlib";

import { API_TOKEN, Server } from "./server.mjs";
import { expect, HOUR, leg, LIMIT, MAX_AMOUNT, open, range, server, transfer } from "./support.mjs";

async function rejects(path, body, field) {
  const response = await server.fetch(path, { body });
  assert.equal(response.status, 400, `${path} ${body.slice(0, 200)}`);
  assert.match((await response.json()).error, new RegExp(field));
}

async function assertEmpty(path) {
  assert.deepEqual(await server.control(path, "dump"), { schema: [], requests: [], kv: {}, alarm: null }, path);
}

describe("HTTP API", LIMIT, () => {
  test("requires the bearer token", async () => {
    for (const header of [
      undefined,
      "Bearer",
      API_TOKEN,
      `Bearer${API_TOKEN}`,
      `Bearer\t${API_TOKEN}`,
      `Basic ${API_TOKEN}`,
      `Bearer ${API_TOKEN} x`,
      `Bearer ${API_TOKEN}x`,
      `Bearer ${API_TOKEN.toUpperCase()}`,
    ]) {
      const headers = header ? { Authorization: header } : {};
      const response = await server.fetch("accounts/private/open", { headers, body: '{"balance":1}' });
      assert.deepEqual([response.status, response.headers.get("WWW-Authenticate")], [401, "Bearer"]);
    }
    await expect("accounts/private/read", undefined, { outcome: "not-open" });
  });

  test("serves nothing until a token is configured", async (t) => {
    const unconfigured = new Server();
    t.after(() => unconfigured.stop());
    await unconfigured.start({});
    const response = await unconfigured.fetch("accounts/a/read", { headers: { Authorization: "Bearer undefined" } });
    assert.equal(response.status, 500);
    assert.match((await response.json()).error, /API_TOKEN is not set/);
  });

  test("rejects unknown routes and methods", async () => {
    for (const path of ["", "locks/a/read", "accounts/a", "accounts/a/read/more", "transactions/a/alarm"]) {
      assert.equal((await server.fetch(path)).status, 404, path);
      assert.equal((await server.fetch(path, { body: "{" })).status, 404, path);
    }
    assert.equal((await server.fetch("accounts/a/read", { method: "GET" })).status, 405);
  });

  test("names the invalid field and writes nothing", async () => {
    const acquire = { holder: "a", requestId: "r", ttlMs: HOUR };
    const write = { token: 1, writeId: "w", key: "k", value: "v" };
    for (const [path, valid, field, values] of [
      ["leases/invalid/acquire", acquire, "ttlMs", [undefined, "1000", 0, -1, HOUR + 1]],
      ["leases/invalid/acquire", acquire, "holder", [null, "", "a b", "x".repeat(65)]],
      ["leases/invalid/acquire", acquire, "createdAt", [Math.floor(Date.now() / 1000), Date.now() * 1000]],
      ["resources/invalid/claim", {}, "token", [undefined, null, "9", 5.5, 0, 2 ** 53]],
      ["resources/invalid/write", write, "value", [7, "é".repeat(4097)]],
      ["resources/invalid/write", write, "operation", [7, "", { refund: 20 }, "é".repeat(4097)]],
      ["resources/invalid/write", write, "ifVersion", [-1, "0", 0.5]],
      ["resources/invalid/write", write, "notAfterMs", [5000, "soon"]],
      ["transactions/invalid/run", transfer("a", "b", 1), "notAfterMs", [5000, "soon"]],
      ["transactions/invalid/status", { createdAt: Date.now() }, "notAfterMs", [5000, "soon"]],
      ["transactions/invalid/status", { notAfterMs: Date.now() - HOUR }, "createdAt", [undefined, null, 5000]],
      ["accounts/invalid/open", {}, "balance", [-1, MAX_AMOUNT + 1]],
      ["accounts/invalid/prepare", { txnId: "t" }, "delta", ["-500", 0.1]],
      ["transactions/invalid/run", {}, "legs", [undefined, [], range(17).map((n) => leg(`a${n}`, 0))]],
      ["transactions/invalid/run", {}, "legs", [transfer("a", "a", 1).legs, [leg("a", -1), leg("b", 2)]]],
    ]) {
      for (const value of values) await rejects(path, JSON.stringify({ ...valid, [field]: value }), field);
    }
    for (const body of ["{", "null", "[]", "{}".padEnd(65_537)]) await rejects("accounts/invalid/read", body, "body");
    for (const path of ["shards/07/seal", "shards/x/seal", "accounts/a%20b/read", "accounts//read"])
      await rejects(path, "", "name");

    await expect("leases/invalid/acquire", acquire, { outcome: "granted", token: 1 });
    await expect("resources/invalid/claim", { token: 1 }, { outcome: "claimed" });
    await expect("resources/invalid/write", { ...write, value: "\0".repeat(8192) }, { outcome: "applied", version: 1 });
    await expect("accounts/invalid/read", {}, { outcome: "not-open" });
    await expect("transactions/invalid/status", {}, { outcome: "unknown" });
  });

  test("names an unknown field, for every method", async () => {
    const txn = { txnId: "t" };
    for (const [path, valid, field] of [
      ["shards/5/apply", { opId: "a", key: "k", delta: 1 }, "created_at"],
      ["shards/5/read", { key: "k" }, "sequence"],
      ["shards/5/seal", {}, "dryRun"],
      ["leases/unknown/acquire", { holder: "a", requestId: "r", ttlMs: HOUR }, "notAfter"],
      ["leases/unknown/renew", { token: 1, ttlMs: HOUR }, "ttl"],
      ["leases/unknown/release", { token: 1 }, "force"],
      ["resources/unknown/claim", { token: 1 }, "lease"],
      ["resources/unknown/read", { key: "k" }, "token"],
      ["resources/unknown/write", { token: 1, writeId: "w", key: "k", value: "v" }, "if_version"],
      ["accounts/unknown/open", { balance: 1 }, "currency"],
      ["accounts/unknown/read", {}, "__proto__"],
      ["accounts/unknown/prepare", { ...txn, delta: 1 }, "ttlMs"],
      ["accounts/unknown/commit", txn, "amount"],
      ["accounts/unknown/abort", txn, "reason"],
      ["transactions/unknown/run", transfer("a", "b", 1), "token"],
      ["transactions/unknown/run", transfer("a", "b", 1), "txnId"],
      ["transactions/unknown/status", {}, "wait"],
    ]) {
      await rejects(path, JSON.stringify({ ...valid, [field]: 1 }), field);
      await assertEmpty(path);
    }
    await rejects("accounts/unknown/open", '{"balance":1,"currency":null}', "currency");
    await rejects("accounts/unknown/open?dryRun=1", '{"balance":1}', "dryRun");
    await rejects(
      "transactions/unknown/run",
      JSON.stringify({ legs: [leg("a", 0), { ...leg("b", 0), fee: 1 }] }),
      "fee",
    );
    await rejects("resources/unknown/write", '{"token":1,"writeId":"w","key":"k","value":"","ifVersion":1e999}', "");
  });

  test("stores nothing for a read, or for a rejection that needs no record", async () => {
    for (const [path, body] of [
      ["shards/6/read", { key: "k" }],
      ["leases/unused/renew", { token: 1, ttlMs: HOUR }],
      ["leases/unused/acquire", { holder: "a", requestId: "r", ttlMs: HOUR, notAfterMs: Date.now() - HOUR }],
      ["resources/unused/read", { key: "k" }],
      ["accounts/unused/read", {}],
      ["accounts/unused/prepare", { txnId: "t", delta: 1 }],
      ["accounts/unused/commit", { txnId: "t" }],
      ["transactions/unused/status", {}],
      ["transactions/unused/status", { createdAt: Date.now() + HOUR, notAfterMs: Date.now() + HOUR }],
      ["transactions/unused/status", { createdAt: Date.now() - HOUR, notAfterMs: Date.now() - HOUR }],
    ]) {
      await server.call(path, body);
      await assertEmpty(path);
    }
  });

  test("reads an oversized body to its end before it responds", async () => {
    const chunks = range(32).map(() => new Uint8Array(2 ** 20));
    const body = new ReadableStream({
      pull: (controller) => (chunks.length > 0 ? controller.enqueue(chunks.pop()) : controller.close()),
    });
    const response = await server.fetch("accounts/large/open", { body, duplex: "half" });
    assert.deepEqual([response.status, chunks.length], [400, 0]);
    assert.match((await response.json()).error, /at most 65536 bytes/);
  });

  test("says whether and when to retry a failed call", async () => {
    for (const [flags, status, retryAfter] of [
      [{ retryable: true }, 503, "1"],
      [{ reset: true }, 503, "1"],
      [{ overloaded: true }, 429, "30"],
      [{ overloaded: true, retryable: true }, 429, "30"],
      [{}, 500, null],
    ]) {
      const pending = server.fetch("accounts/gated-errors/commit", { body: '{"txnId":"t"}' });
      (await server.intercept("gated-errors", "commit")).drop(flags);
      const response = await pending;
      assert.deepEqual([response.status, response.headers.get("Retry-After")], [status, retryAfter]);
      assert.match((await response.json()).error, /may or may not have been applied/);
    }
  });

  test("reads an unquoted RETENTION_MS, and treats an invalid one as a permanent error", async (t) => {
    const other = new Server();
    t.after(() => other.stop());
    const operation = { opId: "a", key: "k", delta: 1, createdAt: Date.now() - HOUR };
    await other.start({ API_TOKEN, RETENTION_MS: "7d" });
    const response = await other.fetch("shards/0/apply", { body: JSON.stringify(operation) });
    assert.deepEqual([response.status, response.headers.get("Retry-After")], [500, null]);

    await other.crash({ API_TOKEN, RETENTION_MS: 1000 });
    assert.equal((await other.call("shards/0/apply", operation)).outcome, "applied");
    assert.equal((await other.call("shards/0/apply", operation)).outcome, "expired");
  });
});

describe("HTTP spellings", LIMIT, () => {
  const send = (headers, body = '{"key":"k"}') =>
    server.fetch("shards/7/read", {
      headers: { Authorization: `Bearer ${API_TOKEN}`, ...headers },
      body,
      duplex: "half",
    });

  test("the scheme can have any case, and several spaces after it", async () => {
    for (const scheme of ["bearer ", "BEARER ", "Bearer    "]) {
      assert.equal((await send({ Authorization: scheme + API_TOKEN })).status, 200, scheme);
    }
  });

  test("equivalent URLs reach the same Durable Object", async () => {
    await open("a-Z_0");
    for (const path of ["accounts/%61%2d%5A%5f%30/read", "%61ccounts/a-Z_0/re%61d", "accounts/a-Z_0/read?"]) {
      await expect(path, {}, { balance: 100 });
    }
    await expect("transactions/%74/status", { txnId: "t" }, { outcome: "unknown" });
  });

  test("only unreserved characters are decoded, and only once", async () => {
    for (const name of ["a%2Fb", "%2561", "%%361", "a%", "%6", "%zz", "%+a", "%FF", "%C3%A9", "%7E"]) {
      await rejects(`accounts/${name}/read`, "", "name");
    }
    await rejects("shards/%307/seal", "", "leading zeros");
    for (const path of ["accounts%2Fa/read", "accounts/a/read%3F", "accounts/a/re%2561d"]) {
      assert.equal((await server.fetch(path)).status, 404, path);
    }
  });

  test("plain JSON is accepted whatever its labels", async () => {
    for (const headers of [
      { "Content-Type": 'Application/JSON ; Charset="UTF-8"' },
      { "Content-Type": "application/x-www-form-urlencoded" },
      { "Content-Encoding": "identity" },
      { "Content-Encoding": "utf-8" },
    ]) {
      assert.equal((await send(headers)).status, 200, JSON.stringify(headers));
    }
  });

  test("a body can be chunked, even inside its byte order mark", async () => {
    const chunks = Array.from(Buffer.from('\uFEFF{"key":"k"}'), (byte) => Uint8Array.of(byte));
    assert.equal((await send({}, ReadableStream.from(chunks))).status, 200);
  });

  test("a compressed body gets a 415 that names its encoding", async () => {
    const response = await send({ "Content-Encoding": "gzip" }, gzipSync('{"key":"k"}'));
    assert.deepEqual([response.status, response.headers.get("Accept-Encoding")], [415, "identity"]);
    assert.equal((await response.json()).error, "Content-Encoding `gzip` is not supported. Send uncompressed JSON.");
    assert.equal((await send({ "Content-Encoding": "Identity" }, "{")).status, 400);
  });
});

describe("API_TOKEN", LIMIT, () => {
  const setSecret = (secret) => server.control("shards/0", "setVariables", { API_TOKEN: secret });
  // Node writes each character of a header as one byte, so this sends UTF-8.
  const send = (token) =>
    server.fetch("accounts/a/read", { headers: { Authorization: Buffer.from(`Bearer ${token}`).toString("latin1") } });
  after(() => setSecret(API_TOKEN));

  test("can be anything that a header can carry", async () => {
    for (const secret of ["a+/b==", 'a b\t"c",d', "  leading", "\tleading", "é密\u2028\u00A0", 12_345]) {
      await setSecret(secret);
      assert.deepEqual([(await send(secret)).status, (await send("")).status], [200, 401], String(secret));
    }
  });

  test("is reported as misconfigured, without its value", async () => {
    for (const [problem, secrets] of [
      ["is not set, or is empty", ["", null]],
      ["is not a string", [{ value: "secret" }, ["secret"], true]],
      ["contains a line break or NUL, which a header cannot carry", ["secret\n", "secret\r", "sec\nret", "sec\0ret"]],
      ["ends with a space or tab, which a header cannot carry", ["secret ", "secret\t", " "]],
    ]) {
      const error = `API_TOKEN ${problem}. Run \`npx wrangler secret put API_TOKEN\`.`;
      for (const secret of secrets) {
        await setSecret(secret);
        for (const response of [await send("secret"), await send("[object Object]")]) {
          assert.deepEqual([response.status, await response.json()], [500, { error }], JSON.stringify(secret));
        }
      }
    }
  });
});
