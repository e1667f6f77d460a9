// `deploy` and `remove` when a Worker has no version, or the API lags behind an upload.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { LOGGED_OUT, addReleased, answer, setUp } from "./deploy-support.mjs";
import { LIMIT } from "./support.mjs";

const NO_SUCH_WORKER = 10007;
const NO_VERSIONS = 10222;
const UPLOAD = /^PUT \/workers\/scripts\/fencepost$/;

const counts = ({ workers, databases }) => ({ workers: workers.size, databases: databases.size });

async function setUpEmpty(t) {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.addEmptyWorker("fencepost");
  cloudflare.addDatabase("fencepost");
  return { cloudflare, computer };
}

test("without a terminal, a Worker without a version is kept, and the error's command deletes it", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUpEmpty(t);
  const advice = /Worker "fencepost" with no version[^]*in a terminal.*npx wrangler (.*)/;
  await computer.fails("deploy", advice);
  await computer.fails("remove", advice);
  answer(computer, "yes", "yes");
  const [, command] = advice.exec(await computer.fails("remove", advice, { CI: "true" }));
  assert.deepEqual(cloudflare.writes, []);

  computer.launcher = [process.execPath, fileURLToPath(import.meta.resolve("wrangler"))];
  await computer.run(command, { env: { WRANGLER_SEND_METRICS: "false", WRANGLER_HIDE_BANNER: "true" } });
  assert.equal(cloudflare.workers.size, 0);
});

test("deploy replaces a Worker without a version only if the owner agrees", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUpEmpty(t);
  answer(computer, "no");
  await computer.fails("deploy", /Worker "fencepost" is kept\. Choose another name with --name/);
  answer(computer, "yes", "no");
  await computer.fails("deploy", /has a database "fencepost" but no such deployment/);
  answer(computer);
  assert.match((await computer.run("deploy --dry-run")).stdout, /would ask "Delete this Worker[^]*Would create/);
  assert.deepEqual(cloudflare.writes, []);

  answer(computer, "yes", "yes", "1");
  const { stdout } = await computer.run("deploy");
  assert.match(stdout, /Creating deployment[^]*Your new access code[^]*Smoke test passed/);
  assert.deepEqual(counts(cloudflare), { workers: 1, databases: 1 });
});

test("a temporary account's Worker without a version is replaced too", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.addEmptyWorker("fencepost");
  answer(computer, "yes", "yes", "1");
  const { stdout } = await computer.run("deploy --temporary", { env: LOGGED_OUT });
  assert.match(stdout, /with no version[^]*Smoke test passed/);
});

test("remove asks separately about a Worker without a version and its database", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUpEmpty(t);
  answer(computer);
  assert.match((await computer.run("remove --dry-run")).stdout, /remove would ask[^]*Delete +database "fencepost"/);
  answer(computer, "yes", "no");
  await computer.failsInOneLine("remove", /Canceled\. Nothing was deleted/);
  assert.deepEqual(cloudflare.writes, []);

  answer(computer, "no", "yes");
  assert.match((await computer.run("remove")).stdout, /Keep +database "fencepost"/);
  assert.deepEqual(counts(cloudflare), { workers: 0, databases: 1 });

  cloudflare.addEmptyWorker("fencepost");
  answer(computer, "yes", "yes");
  await computer.run("remove");
  assert.deepEqual(counts(cloudflare), { workers: 0, databases: 0 });
});

test("a Worker that has a version by the time the owner answers is kept", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.workers.set("fencepost", { bindings: [] });
  answer(computer, "yes", "1");
  for (const command of ["deploy", "remove"]) {
    cloudflare.staleReads = [NO_VERSIONS];
    await computer.fails(command, /now has a version, so it is kept/);
  }
  assert.deepEqual(cloudflare.writes, []);
});

test("another Worker without a version does not block a deployment's removal", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  addReleased(cloudflare, "fencepost");
  cloudflare.workers.set("other", { bindings: [{ name: "LABS", class_name: "Lab" }], isEmpty: true });
  await computer.run("remove --yes");
  assert.deepEqual([...cloudflare.workers.keys()], ["other"]);
});

test("a failed first upload deletes its empty Worker and its database, and reports its own cause", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  Object.assign(cloudflare, { createsEmptyWorkers: true, isEmailVerified: false });
  const cause = /Deployment failed\.\nCloudflare requires a verified email address/;
  await computer.fails("deploy --no-access-code", cause);
  assert.deepEqual(counts(cloudflare), { workers: 0, databases: 0 });

  cloudflare.failing = /^DELETE/;
  assert.match(
    await computer.fails("deploy --no-access-code", cause),
    /Warning: a Worker or database "fencepost" may be left behind/,
  );

  // A database that existed before the upload is never a leftover.
  Object.assign(cloudflare, { isEmailVerified: true, failing: UPLOAD });
  answer(computer, "yes", "yes", "1");
  await computer.fails("deploy", /Injected failure[^]*Deployment failed/);
  assert.deepEqual(counts(cloudflare), { workers: 0, databases: 1 });
});

test("a stale read after a late failure does not delete the uploaded Worker or its database", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  Object.assign(cloudflare, { failing: /^POST .*\/subdomain$/, staleReads: [NO_SUCH_WORKER, NO_VERSIONS] });
  await computer.fails("deploy --no-access-code", /Injected failure[^]*Deployment failed/);
  assert.deepEqual(counts(cloudflare), { workers: 1, databases: 1 });
});

test("the check of --no-logs retries a stale read, and otherwise calls the setting unconfirmed", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.staleReads = [NO_SUCH_WORKER, NO_VERSIONS];
  assert.match((await computer.run("deploy --no-access-code --no-logs")).stdout, /Smoke test passed/);
  assert.deepEqual(cloudflare.staleReads, []);

  await computer.run("remove --yes");
  cloudflare.staleReads = Array(100).fill(NO_SUCH_WORKER);
  const stderr = await computer.fails(
    "deploy --no-access-code --no-logs",
    /new version is deployed[^]*log setting is unconfirmed/,
  );
  assert.doesNotMatch(stderr, /still on/);
});
