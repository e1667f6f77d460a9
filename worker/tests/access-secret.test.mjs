// Values of `ACCESS_CODE` that the CLI rejects, but that an owner can set in the dashboard or with Wrangler.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";

import { placesOf, start } from "../server.mjs";
import { assertProblem, call } from "./support.mjs";

/** Takes the secret from a header, which saves starting a server for each value. */
const WRAPPER = `
  import Worker from "./worker.mjs";
  export * from "./worker.mjs";
  export default {
    fetch(request, env, context) {
      const ACCESS_CODE = JSON.parse(decodeURIComponent(request.headers.get("test-secret")));
      return new Worker(context, { ...env, ACCESS_CODE, LOCAL_SERVER: "" }).fetch(request);
    },
  };`;
const WRONG_CODES_MAX = 20;

const build = mkdtempSync(join(tmpdir(), "fencepost-secret-"));
let server;
before(async () => {
  cpSync(process.env.FENCEPOST_BUILD ?? placesOf().build, build, { recursive: true });
  renameSync(join(build, "index.js"), join(build, "worker.mjs"));
  writeFileSync(join(build, "index.js"), WRAPPER);
  server = await start({ build, dist: null });
});
after(async () => {
  await server?.stop();
  rmSync(build, { recursive: true });
});

function send(secret, code, route = "GET /api/access") {
  const headers = { "test-secret": encodeURIComponent(JSON.stringify(secret)), "fencepost-access-token": code };
  return call(server, ...route.split(" "), undefined, headers);
}
/** `fetch` sends each character of a header as one byte. */
const utf8 = (text) => Buffer.from(text).toString("latin1");

test("a code that is padded, short, numeric or not ASCII still admits a client that sends it", async () => {
  for (const [secret, code] of [
    [" sesame\r\n", "sesame"],
    ["open sesame", "open sesame"],
    ["x", "x"],
    [12345678, "12345678"],
    ["sesame-ü", utf8("sesame-ü")],
    ["\ufeffsesame", utf8("\ufeffsesame")],
    ["\ufeffsesame", "sesame"],
  ]) {
    assert.equal((await send(secret, code)).status, 200, JSON.stringify(secret));
    assertProblem(await send(secret, `${code}x`), 401);
  }
});

test("an empty secret means no code, and the deployment says so", async () => {
  assert.equal((await send("", "", "GET /api/health")).body.needs_access_code ?? false, false);
  assert.equal((await send("", "", "POST /api/labs")).status, 201);
});

test("an unusable code is reported as misconfigured, admits no caller and locks no caller out", async () => {
  for (const [flaw, secrets] of [
    [/is not text/, [true, false, null, { code: "sesame" }, ["sesame"], 1.5, -1, 1e30]],
    [/is only whitespace/, [" \n"]],
    [/line break or a NUL/, ["open\nsesame", "sesame\0"]],
    [/not printable ASCII/, ["sesame-ü", "sesame\u200b"]],
  ]) {
    for (const secret of secrets) {
      assert.equal((await send(secret, "", "GET /api/health")).body.needs_access_code, true);
      for (const route of ["GET /api/access", "POST /api/labs", "POST /api/rooms"]) {
        for (const code of ["", "0", "sesame-ü"]) {
          const response = await send(secret, code, route);
          assert.equal(assertProblem(response, 500, flaw).type, "urn:fencepost:problem:misconfigured");
          assert.doesNotMatch(response.text, /sesame/);
        }
      }
    }
    for (let n = 0; n < WRONG_CODES_MAX; n += 1) await send(secrets[0], `guess-${n}`);
    assert.equal((await send("repaired", "repaired")).status, 200);
  }
  assert.doesNotMatch(server.log(), /sesame/);
});

test("guesses that could match a non-ASCII code are rate limited", async () => {
  for (let n = 0; n < WRONG_CODES_MAX; n += 1) await send("sesame-ü", utf8(`ü-${n}`));
  assertProblem(await send("sesame-ü", utf8("sesame-ü")), 429);
});
