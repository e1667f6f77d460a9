// The CLI under an emulation of Windows' file locks, and of Node's bug with non-ASCII paths there.

import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { deletePath } from "../../files.mjs";
import { Cloudflare } from "../cloudflare.mjs";
import { CODE, Computer, LIMIT, PACKAGE, download, stop } from "./support.mjs";

const OPTIONS = { ...LIMIT, skip: process.platform !== "linux" && "the emulation reads /proc" };
const LAUNCHER = [
  process.execPath,
  "--import",
  import.meta.resolve("./windows-files.mjs"),
  join(PACKAGE, "fencepost.mjs"),
];
const CLIENT = ["--", process.execPath, join(PACKAGE, "trial/starters/count.mjs")];
const PASSING_TRIAL = ["trial", "count", "--only", "quiet", ...CLIENT];

const leftovers = ({ home }) => globSync(["fencepost-*", ".fencepost/in-use"], { cwd: home });

test("a trial closes its files before it deletes them, also after Ctrl+C", OPTIONS, async (t) => {
  const computer = new Computer(t, {}, LAUNCHER);
  assert.equal((await computer.run(PASSING_TRIAL)).stderr, "");
  const trial = computer.start(["trial", "count", ...CLIENT]);
  await trial.until(/passed/);
  await stop(trial, "SIGINT");
  assert.deepEqual([trial.child.exitCode, leftovers(computer)], [130, []]);
});

test("a file that stays locked causes a warning, and keeps the exit code", OPTIONS, async (t) => {
  const computer = new Computer(t, { ALWAYS_LOCKED: "1" }, LAUNCHER);
  await computer.run("exercise renewal .");
  for (const [args, code] of [
    [PASSING_TRIAL, 0],
    ["check", 1],
  ]) {
    const { stderr } = await computer.run(args, { code });
    assert.match(stderr, /^(Warning: cleanup is incomplete\. EBUSY.*\n)+$/);
    // The checker's storage is on a RAM disk, outside the home folder.
    for (const [folder] of stderr.matchAll(/\/dev\/shm\/fencepost-check-\w+/g)) deletePath(folder);
  }
});

test("serve and deploy have their pages under a non-ASCII home folder, and leave nothing", OPTIONS, async (t) => {
  const cloudflare = await Cloudflare.start(t);
  const computer = new Computer(t, cloudflare.env, LAUNCHER);
  const server = await computer.serve();
  await download(`${server.url}/trial`);
  await stop(server, "SIGINT");
  await computer.run(["deploy", "--access-code", CODE]);
  await download(`${await cloudflare.site(t, "fencepost")}/trial`);
  assert.deepEqual(leftovers(computer), []);
});
