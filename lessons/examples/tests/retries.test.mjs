// Tests which requests count as retries, what a late duplicate can do, and the records that decide both.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";

import { eventually, LANGUAGE } from "./server.mjs";
import { expect, finished, HOUR, leg, LIMIT, MAX_AMOUNT, open, server, settled, transfer } from "./support.mjs";

describe("a late duplicate of a rejected request", LIMIT, () => {
  /** Gets `request` rejected shortly before its deadline, and returns it once that deadline has passed. */
  async function rejected(path, request, outcome) {
    const withDeadline = await eventually(async () => {
      const body = { ...request, notAfterMs: Date.now() + 300 };
      await expect(path, body, { outcome });
      return body;
    });
    await eventually(() => assert(Date.now() > withDeadline.notAfterMs));
    return withDeadline;
  }
  const acquire = (holder) => ({ holder, requestId: holder, ttlMs: HOUR });

  test("does not take a lease after its deadline", async () => {
    await expect("leases/late/acquire", acquire("a"), { outcome: "granted", token: 1 });
    const late = await rejected("leases/late/acquire", acquire("b"), "held");
    await expect("leases/late/release", { token: 1 }, { outcome: "released" });
    await expect("leases/late/acquire", late, { outcome: "timeout" });
    await expect("leases/late/acquire", acquire("c"), { outcome: "granted", token: 2 });
  });

  test("does not change a counter after its deadline", async () => {
    await server.call("shards/0/apply", { opId: "fill", key: "k", delta: MAX_AMOUNT });
    const late = await rejected("shards/0/apply", { opId: "late", key: "k", delta: 1 }, "overflow");
    await expect("shards/0/apply", { opId: "empty", key: "k", delta: -MAX_AMOUNT }, { value: 0 });
    await expect("shards/0/apply", late, { outcome: "timeout" });
  });

  test("does not write after its deadline", async () => {
    const late = await rejected("resources/late/write", { token: 1, writeId: "w", key: "k", value: "v" }, "unclaimed");
    await server.call("resources/late/claim", { token: 1 });
    await expect("resources/late/write", late, { outcome: "timeout" });
  });

  test("does not overwrite a newer value, even without a deadline", async () => {
    const write = (writeId) => ({ token: 1, writeId, key: "k", value: writeId });
    await expect("resources/newer/write", write("old"), { outcome: "unclaimed" });
    await expect("resources/newer/write", write("old"), { outcome: "unclaimed" });
    await server.call("resources/newer/claim", { token: 1 });
    await expect("resources/newer/write", write("new"), { outcome: "applied" });
    await expect("resources/newer/write", write("old"), { outcome: "changed", version: 1 });
    await expect("resources/newer/read", { key: "k" }, { value: "new" });
  });

  test("does not overwrite a newer value after its client has recomputed it", async () => {
    for (const [name, operation] of [["recomputed"], ["recomputed-operation", "refund 20"]]) {
      const write = (value, writeId = "w") => ({ token: 1, writeId, key: "k", value, operation });
      const path = `resources/${name}/write`;
      for (const value of ["120", "115"]) await expect(path, write(value), { outcome: "unclaimed" });
      await server.call(`resources/${name}/claim`, { token: 1 });
      await expect(path, write("new", "other"), { outcome: "applied" });
      for (const value of ["120", "115"]) await expect(path, write(value), { outcome: "changed" });
    }
  });

  test("is a poll before its deadline, and learns of its grant after it", async () => {
    for (const [lease, notAfterMs] of [["poll"], ["poll-until", Date.now() + HOUR]]) {
      const path = `leases/${lease}/acquire`;
      await expect(path, acquire("a"), { outcome: "granted" });
      await expect(path, { ...acquire("b"), notAfterMs }, { outcome: "held" });
      await server.call(`leases/${lease}/release`, { token: 1 });
      await expect(path, { ...acquire("b"), notAfterMs }, { outcome: "granted", token: 2 });
      await expect(path, { ...acquire("b"), notAfterMs: Date.now() - HOUR }, { outcome: "granted", token: 2 });
    }
  });
});

describe("a retry", LIMIT, () => {
  async function expectAll(path, bodies, expected) {
    for (const body of bodies) {
      const result = await (await server.fetch(path, { body })).json();
      assert.deepEqual(result, { ...result, ...expected }, body);
    }
  }

  test("matches whatever its field order, whitespace, number format and null fields", async () => {
    await expect("shards/1/apply", { opId: "a", key: "k", delta: 999_999_999_999 }, { outcome: "applied" });
    const bodies = [
      '\uFEFF{ "delta" : 999999999999,\r\n\t"key": "k", "opId": "a" }\n',
      '{"opId":"a","key":"k","delta":999999999999.0}',
      '{"opId":"a","key":"k","delta":999999999999.000000}',
      '{"opId":"a","key":"k","delta":9.99999999999E+11}',
      '{"opId":"a","key":"k","delta":999999999999,"createdAt":null,"notAfterMs":null}',
    ];
    await expectAll("shards/1/apply", bodies, { outcome: "duplicate", sequence: 1 });

    await expect("shards/1/apply", { opId: "zero", key: "k", delta: 0 }, { outcome: "applied" });
    await expectAll("shards/1/apply", ['{"opId":"zero","key":"k","delta":-0.0}'], { outcome: "duplicate" });
  });

  test("matches whatever its escapes", async () => {
    await server.call("resources/escapes/claim", { token: 1 });
    const write = { token: 1, writeId: "w", key: "k", value: "é/\n😀" };
    await expect("resources/escapes/write", write, { outcome: "applied" });
    const escaped = String.raw`{"token":1.0,"writeId":"\u0077","\u006bey":"k","value":"\u00E9\/\u000a\ud83d\ude00","ifVersion":null}`;
    await expectAll("resources/escapes/write", [escaped], { outcome: "duplicate" });
  });

  test("matches whatever the order of its legs", async () => {
    await open("a", "b", "c");
    const run = (legs, outcome) => expect("transactions/order/run", { txnId: "order", legs }, { outcome });
    const legs = [leg("b", -30), leg("a", 10), leg("c", 20)];
    await run(legs, "committed");
    await run(legs.toReversed(), "committed");
    await run([leg("b", -30), leg("a", 20), leg("c", 10)], "conflict");
    await run([...legs, leg("d", 0)], "conflict");
    await settled("b", 70);
  });
});

describe("a refund that is computed again", LIMIT, () => {
  /** Opens a balance of $100 under token 1. Returns a function that writes to it, and checks the result. */
  async function ledger(name) {
    const write = (body, expected) => expect(`resources/${name}/write`, { token: 1, key: "k", ...body }, expected);
    await server.call(`resources/${name}/claim`, { token: 1 });
    await write({ writeId: "open", value: "100" }, { outcome: "applied" });
    return write;
  }
  const refund = { writeId: "refund-7", operation: "refund 20" };
  const charge = { writeId: "charge-3", value: "95" };

  test("applies after `changed`, and is a duplicate when its job is redelivered", async () => {
    const write = await ledger("redelivered");
    await write(charge, { outcome: "applied" });
    await write({ ...refund, value: "120", ifVersion: 1 }, { outcome: "changed" });
    await write({ ...refund, value: "115", ifVersion: 2 }, { outcome: "applied", version: 3 });
    await write({ ...refund, value: "135", ifVersion: 3 }, { outcome: "duplicate", version: 3 });
    await expect("resources/redelivered/read", { key: "k" }, { value: "115" });
  });

  test("applies after `unclaimed`, with or without an operation or a version", async () => {
    const variants = [undefined, refund.operation].flatMap((operation) => [[operation], [operation, 1, 2]]);
    for (const [index, [operation, before, after]] of variants.entries()) {
      const write = await ledger(`early${index}`);
      const body = { ...refund, operation, token: 2 };
      await write({ ...body, value: "120", ifVersion: before }, { outcome: "unclaimed" });
      await write(charge, { outcome: "applied" });
      await server.call(`resources/early${index}/claim`, { token: 2 });
      await write({ ...body, value: "115", ifVersion: after }, { outcome: "applied" });
    }
  });

  test("is a conflict if it names another operation or key, or only one attempt names an operation", async () => {
    const write = await ledger("reused");
    await write({ ...refund, value: "120" }, { outcome: "applied" });
    for (const change of [
      { operation: "refund 30" },
      { key: "other" },
      { operation: undefined },
      { operation: undefined, value: refund.operation },
      { writeId: "open", value: "100", operation: "100" },
    ]) {
      await write({ ...refund, value: "120", ...change }, { outcome: "conflict" });
    }
  });
});

describe("stored records", LIMIT, () => {
  test("hold a digest of a large value, which tells it from other values", async () => {
    const write = { token: 1, writeId: "w", key: "k", value: "x".repeat(8192) };
    await server.call("resources/large/claim", { token: 1 });
    await expect("resources/large/write", write, { outcome: "applied" });
    await expect("resources/large/write", write, { outcome: "duplicate" });
    await expect("resources/large/write", { ...write, value: `${"x".repeat(8191)}y` }, { outcome: "conflict" });
    const { requests } = await server.control("resources/large", "dump");
    assert.match(JSON.stringify(requests), /^\[\["w","[0-9a-f]{64}","1",null\]\]$/);
  });

  test("of an unclaimed write still apply if their ID has no digest", async () => {
    const write = (writeId, value) => ({ token: 1, writeId, key: "k", value });
    await expect("resources/draft/write", write("w", "old"), { outcome: "unclaimed" });
    const dump = await server.control("resources/draft", "dump");
    dump.requests[0][0] = "w:unclaimed:1";
    await server.control("resources/upgraded", "restore", dump);

    await server.call("resources/upgraded/claim", { token: 1 });
    await expect("resources/upgraded/write", write("other", "new"), { outcome: "applied" });
    await expect("resources/upgraded/write", write("w", "old"), { outcome: "changed" });
    await expect("resources/upgraded/write", write("w", "recomputed"), { outcome: "applied" });
  });

  // stored.json holds dumps of what the first release of each Worker stored for the requests below.
  test("of the first release still match, and its transactions finish", async () => {
    const stored = JSON.parse(readFileSync(new URL("stored.json", import.meta.url), "utf8"))[LANGUAGE];
    for (const [object, dump] of Object.entries(stored)) await server.control(object, "restore", dump);

    const write = { token: 1, writeId: "w", key: "k", value: `"é\n😀\u0001 ${"long ".repeat(16)}` };
    for (const [path, body, expected, change] of [
      ["shards/100/apply", { opId: "a", key: "k", delta: -5 }, { outcome: "duplicate", value: -5 }, { delta: 5 }],
      ["leases/stored/acquire", { holder: "a", requestId: "r", ttlMs: 1 }, { outcome: "lost" }, { holder: "b" }],
      ["resources/stored/write", write, { outcome: "duplicate", version: 1 }, { value: "other" }],
      ["transactions/paid/run", transfer("payer", "gated-payee", 1), { outcome: "committed" }, transfer("a", "b", 1)],
      ["transactions/failed/run", transfer("payer", "gated-payee", 500), { outcome: "aborted" }, transfer("a", "b", 1)],
    ]) {
      await expect(path, body, expected);
      await expect(path, { ...body, ...change }, { outcome: "conflict" });
    }
    await expect("leases/stored/acquire", { holder: "a", requestId: "next", ttlMs: 1 }, { token: 2 });
    await expect("resources/stored/read", { key: "k" }, { value: write.value, version: 1 });

    // These move $2, $4 and $8. An operator aborted the last one at the payee.
    await finished("unsent", "committed");
    await finished("undecided", "aborted");
    await finished("overruled", "mixed");
    await settled("payer", 100 - 1 - 2 - 8);
    await settled("gated-payee", 100 + 1 + 2);
  });
});
