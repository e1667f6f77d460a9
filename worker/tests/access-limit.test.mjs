// The rate limit on wrong access codes. The local runtime takes a client's address from a header.

import assert from "node:assert/strict";
import { test } from "node:test";

import { withD1 } from "./d1.mjs";
import { assertProblem, call, serverForTests } from "./support.mjs";

const CODE = "correct-horse";
const WRONG_CODES_MAX = 20;

const holder = serverForTests({ ACCESS_CODE: CODE, THROTTLE_MS: 1 }, { isLocal: false });

function send(address, route, code, headers) {
  const [method, path] = route.split(" ");
  const all = { "cf-connecting-ip": address, "fencepost-access-token": code, ...headers };
  return call(holder.server, method, path, undefined, all);
}
const check = (address, code, headers) => send(address, "GET /api/access", code, headers);

/** Sends twice as many wrong codes as the limit allows, all at once. */
async function reachLimit(address) {
  const responses = await Promise.all(Array.from({ length: 2 * WRONG_CODES_MAX }, (_, n) => check(address, `no-${n}`)));
  const count = (status) => responses.filter((response) => response.status === status).length;
  assert.deepEqual([count(401), count(429)], [WRONG_CODES_MAX, WRONG_CODES_MAX]);
}

test("after 20 wrong codes, an address gets the same 429 for a right and a wrong code", async () => {
  const address = "192.0.2.1";
  await reachLimit(address);
  const forged = { cookie: `fencepost-device=${"0".repeat(64)}` };
  for (const route of ["GET /api/access", "POST /api/labs", "POST /api/rooms", "GET /api/%61ccess?"]) {
    const wrong = await send(address, route, "wrong");
    assert.equal(assertProblem(wrong, 429).type, "urn:fencepost:problem:access-limit");
    assert.ok(Number(wrong.headers.get("retry-after")) <= 600);
    for (const right of [await send(address, route, CODE), await send(address, route, CODE, forged)]) {
      assert.equal(right.text, wrong.text);
      assert.deepEqual([...right.headers.keys()], [...wrong.headers.keys()]);
    }
  }
  assert.equal((await check("192.0.2.2", CODE)).status, 200, "another address is not limited");
});

test("a guesser cannot lock out attendees, or browsers that have sent the right code", async () => {
  const address = "192.0.2.3";
  const [cookie] = (await check(address, CODE)).headers.get("set-cookie").split(";");
  await reachLimit(address);
  const known = { cookie: `other=1; ${cookie}` };
  const room = await send(address, "POST /api/rooms", CODE, known);
  assert.equal(room.status, 201);
  assert.equal((await send(address, "POST /api/labs", "old", { "fencepost-room-token": room.body.code })).status, 201);
  for (const code of ["", "wrong"]) assertProblem(await check(address, code, known), 401);
});

test("an invitation link that is first opened during a lockout fails, but a room code works", async () => {
  const address = "192.0.2.8";
  const room = await send(address, "POST /api/rooms", CODE);
  await reachLimit(address);
  // The page checks a link's code with this request.
  for (const method of ["GET", "HEAD"]) {
    const { status, headers } = await send(address, `${method} /api/access`, CODE);
    assert.deepEqual([status, headers.get("set-cookie")], [429, null]);
  }
  assert.equal((await send(address, "POST /api/labs", CODE, { "fencepost-room-token": room.body.code })).status, 201);
  const [cookie] = (await check("192.0.2.9", CODE)).headers.get("set-cookie").split(";");
  assert.equal((await check(address, CODE, { cookie })).status, 200, "a cookie from another network is valid here");
});

test("the device cookie may be quoted, repeated or in a second header", async () => {
  const address = "192.0.2.10";
  const [name, value] = (await check(address, CODE)).headers.get("set-cookie").split(/[=;]/);
  await reachLimit(address);
  for (const cookie of [`${name}="${value}"`, `${name}=old;${name}=${value}`, `other=1, ${name}=${value}`])
    assert.equal((await check(address, CODE, { cookie })).status, 200, cookie);
});

test("a classroom with the right code, an old code or none does not reach the limit", async () => {
  for (const [code, status, reason] of [
    ["an-old-code", 401, "incorrect"],
    ["", 401, "missing"],
    [CODE, 200],
  ]) {
    const responses = await Promise.all(Array.from({ length: 40 }, () => check("192.0.2.4", code)));
    for (const response of responses) assert.deepEqual([response.status, response.body.reason], [status, reason]);
  }
});

test("the limit survives a restart, and starts over when its window ends", async () => {
  const [ended, running] = ["192.0.2.5", "192.0.2.6"];
  await reachLimit(ended);
  const { until_ms } = (await check(ended, CODE)).body;
  await reachLimit(running);
  await withD1(holder.server, (d1) => d1.exec(`UPDATE wrong_codes SET until_ms = 1 WHERE until_ms = ${until_ms}`));
  assertProblem(await check(running, CODE), 429);
  assert.equal((await check(ended, CODE)).status, 200);
  await reachLimit(ended);
});

test("if D1 fails, the right code works and guesses are still limited", async () => {
  await withD1(holder.server, (d1) => d1.exec("ALTER TABLE wrong_codes RENAME COLUMN counter TO unreadable"));
  assert.equal((await check("192.0.2.7", CODE)).status, 200);
  await reachLimit("192.0.2.7");
  assertProblem(await check("192.0.2.7", CODE), 429);
});
