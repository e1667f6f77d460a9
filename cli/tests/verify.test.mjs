// What `deploy` reports when something stands between it and the deployment.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { test } from "node:test";
import { promisify } from "node:util";

import { about } from "../about.mjs";

/** Runs the check with a clock that gains five seconds at each reading, so that no test waits for a timeout. */
const SCRIPT = `
  let now = 0;
  const { verify } = await import(${JSON.stringify(import.meta.resolve("../deploy/verify.mjs"))});
  Date.now = () => (now += 5000);
  const [url, isNewUrl] = process.argv.slice(1);
  await verify(url, { isNewUrl: isNewUrl === "true", needsCode: true, code: process.env.CODE }).catch(({ message }) => {
    console.log(message);
    process.exitCode = 1;
  });`;

async function verify(url, { isNewUrl = true, env = {} } = {}) {
  const args = ["--input-type=module", "--eval", SCRIPT, url, String(isNewUrl)];
  const { stdout, code = 0 } = await promisify(execFile)(process.execPath, args, { env }).catch((error) => error);
  return { stdout, code };
}

async function listen(t, handler) {
  const server = createServer(handler);
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return Object.assign(server, { url: `http://127.0.0.1:${server.address().port}` });
}

const HEALTH = JSON.stringify({ version: about.version, commit: about.commit, needs_access_code: true });
const SIGN_IN = "https://team.cloudflareaccess.com/cdn-cgi/access/login/lab?kid=1";

for (const [title, status, headers, body, cause] of [
  ["a Cloudflare Access sign-in", 302, { location: SIGN_IN }, "", /Cloudflare Access requires a sign-in/],
  ["a Cloudflare Access denial", 403, { "cf-access-domain": "lab" }, "{}", /Cloudflare Access requires a sign-in/],
  ["another redirect", 307, { location: "https://sso.example.test/?s=1" }, "", /redirects to https:\S+\.test\/\.$/m],
  ["a firewall", 403, {}, "<h1>Blocked</h1>", /firewall or proxy in front of the Worker returned HTTP 403/],
  ["a spent quota", 429, {}, "error code: 1027", /daily quota of Worker requests\. It resets at 00:00 UTC/],
  ["a rate limit", 429, {}, "Slow down", /A rate limit, or the account's daily quota/],
]) {
  test(`${title} is named after one request, and does not fail the deploy`, async (t) => {
    let requests = 0;
    const { url } = await listen(t, (_, response) => {
      requests += 1;
      response.writeHead(status, headers).end(body);
    });
    const { stdout, code } = await verify(url);
    assert.match(stdout, cause);
    assert.match(stdout, /^The new version is deployed, but \S+ could not be checked/);
    assert.deepEqual([code, requests], [0, 1]);
  });
}

test("a deployment that is rate limiting access codes from this address says so", async (t) => {
  const problem = { type: "urn:fencepost:problem:access-limit", detail: "Too many incorrect access codes." };
  const { url } = await listen(t, (request, response) => {
    if (request.url === "/api/health") response.end(HEALTH);
    else response.writeHead(429).end(JSON.stringify(problem));
  });
  const { stdout, code } = await verify(url, { env: { CODE: "open-sesame" } });
  assert.equal(code, 0);
  assert.match(stdout, /could not be checked\. Too many incorrect access codes/);
});

test("a kept access code that is unusable fails the deploy after one request", async (t) => {
  let requests = 0;
  const { url } = await listen(t, (_, response) => {
    requests += 1;
    response.end(JSON.stringify({ ...JSON.parse(HEALTH), closed_because: "The secret is too short." }));
  });
  const { stdout, code } = await verify(url);
  assert.match(stdout, /The secret is too short\.\nDeploy again with --new-access-code/);
  assert.deepEqual([code, requests], [1, 1]);
});

test("a guest's smoke test is skipped once the guest budget is used up", async (t) => {
  const problem = { type: "urn:fencepost:problem:used-up", reason: "guest-budget", detail: "Send a header." };
  const { url } = await listen(t, (request, response) => {
    if (request.url === "/api/labs") response.writeHead(429).end(JSON.stringify(problem));
    else response.end(request.url === "/api/usage" ? '{"guest_budget":500}' : HEALTH);
  });
  const { stdout, code } = await verify(url);
  assert.equal(code, 0);
  assert.match(stdout, /skipped: the guest budget is used up\. Enter the access code at/);
});

test("a smoke test that keeps failing is repeated, and then fails with its cause and the URL", async (t) => {
  let attempts = 0;
  const { url } = await listen(t, (request, response) => {
    if (request.url === "/api/health") return response.end(HEALTH);
    if (request.url === "/api/access") return response.end('{"ok":true}');
    attempts += 1;
    response.writeHead(404).end("No Worker");
  });
  const { stdout, code } = await verify(url, { env: { CODE: "open-sesame" } });
  assert.ok(code === 1 && attempts > 1, `${attempts} attempts: ${stdout}`);
  assert.ok(stdout.includes("failed for a minute. It returned HTTP 404") && stdout.includes(`${url}/status`), stdout);
});

test("a new URL gets time to appear, and an existing one that is down fails with its status", async (t) => {
  let requests = 0;
  const { url } = await listen(t, (_, response) => {
    requests += 1;
    if (requests > 5) response.end(HEALTH);
    else response.writeHead(523).end("Origin is unreachable");
  });
  const existing = await verify(url, { isNewUrl: false });
  assert.equal(existing.code, 1);
  assert.match(existing.stdout, /Could not check \S+ It returned HTTP 523/);

  requests = 0;
  const created = await verify(url);
  assert.equal(created.code, 0);
  assert.match(created.stdout, /Waiting for \S+ It returned HTTP 523[^]*Smoke test skipped: it needs the access code/);
});

test("the check goes through HTTPS_PROXY, and names a proxy that rejects it", async (t) => {
  const deployment = await listen(t, (_, response) => response.end(HEALTH));
  // Only the proxy can resolve the test's hostname.
  const proxy = await listen(t, (_, response) => response.end(HEALTH));
  let status = 200;
  proxy.on("connect", (_, socket) => {
    if (status !== 200) return socket.end(`HTTP/1.1 ${status} No\r\n\r\n`);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(connect(deployment.address().port, "127.0.0.1")).pipe(socket);
  });
  const env = { HTTP_PROXY: proxy.url, HTTPS_PROXY: proxy.url };
  assert.match((await verify("http://lab.example.test", { env })).stdout, /^Smoke test skipped: it needs the access/);

  status = 403;
  const rejected = await verify("https://lab.example.test", { env });
  assert.equal(rejected.code, 0);
  assert.match(rejected.stdout, /Your proxy rejected the connection with HTTP 403/);

  status = 502;
  const failed = await verify("https://lab.example.test", { env });
  assert.equal(failed.code, 1);
  assert.match(failed.stdout, /Could not check \S+ The request through your proxy failed: .*502/);
});
