// Installs the package with npx, in an empty folder and with an empty cache. The other files run it unpacked.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Cloudflare } from "../cloudflare.mjs";
import { Computer, LIMIT, MANIFEST, PACKAGE, ROOT, createLab, request, stop } from "./support.mjs";

const ARCHIVE = `fencepost-${MANIFEST.version}.tgz`;
const NPM = { npm_config_audit: "false", npm_config_update_notifier: "false", npm_config_prefer_offline: "true" };

test(
  "the npm archive serves, keeps its labs, runs a trial, writes a project, deploys and removes",
  LIMIT,
  async (t) => {
    const cloudflare = await Cloudflare.start(t);
    const computer = new Computer(t, { ...NPM, ...cloudflare.env }, ["npx", "--yes", `./${ARCHIVE}`]);
    cpSync(join(ROOT, ARCHIVE), join(computer.home, ARCHIVE));

    let server = await computer.serve(["--data", "labs"]);
    const { lab, status } = await createLab(server);
    assert.equal(status, 201);
    assert.match(await (await fetch(server.url)).text(), /<title>/);
    await stop(server);
    server = await computer.serve(["--data", "labs"]);
    assert.equal((await request(server, `/api/labs/${lab}`)).status, 200);

    const client = [process.execPath, join(PACKAGE, "trial/starters/count.mjs")];
    const trial = await computer.run(
      ["trial", "count", "--only", "answer-lost-takeover", "--at", server.url, "--", ...client],
      { code: 1 },
    );
    assert.match(trial.stdout, /Replay {5}npx \.\/fencepost-[\d.]+tgz trial /);

    await computer.run("init rust project");
    assert(existsSync(join(computer.home, "project/tests/worker.test.mjs")));

    const { stdout } = await computer.run("deploy");
    assert.match(stdout, /Creating deployment "fencepost"/);
    assert.match(stdout, /Smoke test passed: "The paused holder: stale writes"/);
    assert.match(stdout, /Fencepost is on https:\/\/fencepost\.ours\.workers\.dev/);
    assert.deepEqual([...cloudflare.databases.keys()], ["fencepost"]);
    await computer.run("remove");
    assert.deepEqual([cloudflare.workers.size, cloudflare.databases.size], [0, 0]);
  },
);

test("the package runs from a Git branch", LIMIT, async (t) => {
  const computer = new Computer(t, NPM, ["npx", "--yes"]);
  const repository = join(computer.home, "repository");
  cpSync(PACKAGE, repository, { recursive: true });
  const git = (...args) =>
    execFileSync("git", ["-C", repository, "-c", "user.name=t", "-c", "user.email=t@t", ...args]);
  git("init", "--quiet", "--initial-branch=release");
  git("add", "--all", "--force");
  git("commit", "--quiet", "--message=release");
  // Node 22 ships with npm 10, and npm 12 rejects Git URLs by default.
  for (const npm of ["npm@10", "npm@12"]) {
    const url = `git+file://${repository}#release`;
    const { stdout } = await computer.run([npm, "exec", "--yes", "--allow-git=all", "--", url, "--help"]);
    assert.match(stdout, /Deploy to your Cloudflare account/, npm);
  }
});

test("the manual and the articles name the current archive", () => {
  const names = execFileSync("grep", ["-rhoE", "fencepost-[0-9.]+tgz", "README.md", "docs", "lessons/articles"], {
    cwd: ROOT,
    encoding: "utf8",
  });
  assert.deepEqual([...new Set(names.trim().split("\n"))], [ARCHIVE]);
});
