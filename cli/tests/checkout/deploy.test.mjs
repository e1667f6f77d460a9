// `cargo xtask deploy` and `remove`, with the real Wrangler and a mock Cloudflare account.
// The `deploy` stage sets XTASK to the compiled xtask, and has already made the release build.

import assert from "node:assert/strict";
import { homedir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { Cloudflare } from "../cloudflare.mjs";
import { Computer, LIMIT, ROOT, createLab, request } from "../package/support.mjs";

/** The computer has an empty home folder, but must find the installed tools. */
const TOOLS = {
  CARGO_MANIFEST_DIR: join(ROOT, "xtask"),
  CARGO_HOME: process.env.CARGO_HOME || join(homedir(), ".cargo"),
  RUSTUP_HOME: process.env.RUSTUP_HOME || join(homedir(), ".rustup"),
  XDG_CACHE_HOME: process.env.XDG_CACHE_HOME || join(homedir(), ".cache"),
};

test("a checkout deploys with settings or with Wrangler's flags, and removes both deployments", LIMIT, async (t) => {
  const cloudflare = await Cloudflare.start(t);
  const xtask = new Computer(t, { ...TOOLS, ...cloudflare.env }, [process.env.XTASK]);

  await xtask.fails("deploy --name my_lab", /Invalid --name "my_lab"/);
  const guarded = await xtask.run("deploy --name class --budget 50000 --no-access-code");
  assert.match(guarded.stdout, /Creating deployment "class"[^]*Daily budget +50000[^]*Smoke test passed/);
  assert.match(guarded.stdout, /Anyone with that link.*\n {2}cargo xtask deploy --name class --new-access-code\n/);

  const plain = await xtask.run("deploy -- --name plain --minify");
  assert.match(plain.stdout, /warning: plain `wrangler deploy`/);
  const server = await cloudflare.runtime("plain");
  assert.match((await createLab(server)).detail, /`ACCESS_CODE` secret is not set/);
  assert.equal((await request(server, "/api/usage")).budget, 80_000);
  assert.equal(cloudflare.workers.get("plain").observability.enabled, false);

  await xtask.run("remove --name class --dry-run");
  assert.deepEqual([...cloudflare.workers.keys()], ["class", "plain"]);
  for (const name of ["class", "plain"]) await xtask.run(`remove --name ${name} --yes`);
  assert.equal(cloudflare.workers.size, 0);
  assert.deepEqual([...cloudflare.databases.keys()], ["fencepost"], "a database that may be shared is kept");
});
