// Runs the npm archive as somebody does who has nothing but Node: node packaged.mjs ARCHIVE FOLDER
//
// In an empty folder, with nothing cached; FOLDER is the same unpacked, as a branch has it.

import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";

import { Cloudflare } from "./cloudflare.mjs";

const [archive, unpacked] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "fencepost-package-"));
const LABS = join(folder, "labs");
const PACKED = ["--yes", `./${basename(archive)}`];
const children = new Set();

/** Runs npx in the empty folder, as somebody without a login anywhere. */
function npx(args, env = {}) {
  // What npx installs for a path is kept for ever otherwise.
  const all = { ...process.env, npm_config_cache: join(folder, "cache"), HOME: folder, XDG_CONFIG_HOME: folder, ...env };
  const child = spawn("npx", args, { cwd: folder, env: all, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  children.add(child);
  child.once("exit", () => children.delete(child));
  return child;
}

/** Runs it to its end: its status, and all that it says. */
async function run(args, env) {
  const child = npx(args, env);
  const [said, complained, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  return { status, said, complained };
}

/** Starts it and waits for its address. */
async function start(args) {
  const child = npx([...PACKED, ...args]);
  child.stderr.pipe(process.stderr);
  const said = [];
  for await (const line of createInterface({ input: child.stdout })) {
    said.push(line);
    const address = /^Fencepost is on (\S+)/.exec(line);
    if (address) return { url: address[1], child };
  }
  throw new Error(`it ended: ${said.join("\n")}`);
}

async function stop({ child }) {
  const exited = once(child, "exit");
  process.kill(-child.pid, "SIGTERM");
  await exited;
}

async function keepsItsLabs(args) {
  let running = await start(args);
  const made = await fetch(`${running.url}/api/labs`, { method: "POST" });
  assert.equal(made.status, 201);
  const { lab } = await made.json();
  assert.match(await (await fetch(running.url)).text(), /<title>/);
  await stop(running);
  running = await start(args);
  assert.equal((await fetch(`${running.url}/api/labs/${lab}`)).status, 200, "the lab is still there");
  return running;
}

async function refusesInOneLine(running) {
  writeFileSync(join(folder, "file"), "");
  const port = new URL(running.url).port;
  for (const [args, why] of [
    [["--port", "99999"], /Use an integer from 1 to 65535/],
    [["--port="], /Use an integer from 1 to 65535/],
    [["--port", port], /is in use\. Choose another with --port/],
    [["--port", "0", "--data", "file/labs"], /Choose another folder with --data/],
    [["--port", "0", "--data", LABS], /Another Fencepost server \(process \d+\) is using/],
    [["deploy", "--name", "No Name"], /Use up to 63 lowercase letters/],
    [["deploy"], /set CLOUDFLARE_API_TOKEN/],
  ]) {
    const { status, complained } = await run([...PACKED, ...args]);
    assert.match(complained.trim(), why);
    assert.deepEqual([status, complained.trim().split("\n").length], [1, 1], complained);
  }
}

/** `running` answers for the copy: the account is one of our own. */
async function isDeployedAndRemoved(running) {
  const cloudflare = await Cloudflare.start();
  const env = {
    ...cloudflare.env,
    FENCEPOST_COPY: running.url,
    NODE_OPTIONS: `--import=${join(import.meta.dirname, "copy.mjs")}`,
  };
  cloudflare.workers.set("shop", [{ name: "ORDERS", type: "kv_namespace" }]);
  try {
    const taken = await run([...PACKED, "deploy", "--name", "shop"], env);
    assert.match(taken.complained, /Worker "shop" in your account is not a Fencepost deployment\. Choose another name with --name/);
    cloudflare.databases.set("ledger", { uuid: "id-of-ledger", name: "ledger" });
    const kept = await run([...PACKED, "deploy", "--name", "ledger"], env);
    assert.match(kept.complained, /has a database "ledger" but no such deployment\. Choose another name/);
    for (const what of [/Creating deployment "fencepost"/, /Upgrading deployment "fencepost"\. Existing labs are kept/]) {
      const { status, said, complained } = await run([...PACKED, "deploy"], env);
      assert.equal(status, 0, complained);
      assert.match(said, what);
      assert.match(said, /Smoke test passed: "The paused holder: stale writes"/);
      assert.match(said, /Fencepost is on https:\/\/fencepost\.ours\.workers\.dev/);
    }
    assert.deepEqual([...cloudflare.databases.keys()], ["ledger", "fencepost"]);
    const { status, complained } = await run([...PACKED, "remove"], env);
    assert.equal(status, 0, complained);
    assert.deepEqual([...cloudflare.workers.keys(), ...cloudflare.databases.keys()], ["shop", "ledger"]);
    for (const [token, why] of [
      ["expired", /If it is invalid or expired, create a token from the template/],
      ["no-d1", /nothing was changed[^]*denied access\. Set CLOUDFLARE_API_TOKEN to a token from the template/],
    ]) {
      const { status, complained } = await run([...PACKED, "deploy"], { ...env, CLOUDFLARE_API_TOKEN: token });
      assert.match(complained, why);
      assert.equal(status, 1);
    }
    const refused = await run([...PACKED, "deploy", "--temporary"], env);
    assert.match(refused.complained, /you already have an account\. Omit --temporary/);
    const lent = await run([...PACKED, "deploy", "--temporary"], {
      ...env,
      CLOUDFLARE_API_TOKEN: undefined,
      CLOUDFLARE_ACCOUNT_ID: undefined,
    });
    assert.equal(lent.status, 0, lent.complained);
    assert.match(lent.complained, /Claim URL: https:\/\/dash\.example\.test\/claim/);
    assert.match(lent.said, /you accept Cloudflare's terms[^]*Fencepost is on https:[^]*deleted within the hour/);
  } finally {
    cloudflare.stop();
  }
}

/** Each program that the page gives to start from fails a case, and its repaired version holds. */
async function isOnTrial({ url }) {
  const kept = { count: "answer-lost-takeover", pay: "unreachable", lead: "renewals-lost" };
  const folders = { 1: join(unpacked, "trial/starters"), 0: join(import.meta.dirname, "trial/repaired") };
  const tools = [["mjs", process.execPath], ["sh", "sh"], ["py", "python3"]];
  // A machine without Python tries the others.
  const found = tools.filter(([, tool]) => !spawnSync(tool, ["-c", ""]).error);
  assert.ok(found.length >= 2);
  for (const [task, only] of Object.entries(kept)) {
    const all = found.flatMap(([ending, tool]) => Object.entries(folders).map(([status, place]) => [ending, tool, Number(status), place]));
    const ends = all.map(async ([ending, tool, expected, place]) => {
      const program = join(place, `${task}.${ending}`);
      const { status, said, complained } = await run([...PACKED, "trial", task, "--only", only, "--at", url, "--", tool, program]);
      assert.equal(status, expected, `${program}: ${said}${complained}`);
      if (expected === 0) return;
      assert.match(said, /\/labs\/[0-9a-f]{64}#\d+/, "the way to the event, to look at");
      assert.match(said, /Replay {5}npx \.\/fencepost-[\d.]+tgz trial /);
    });
    await Promise.all(ends);
  }
  const elector = join(import.meta.dirname, "trial/elector.mjs");
  for (const [word, expected] of [["on", 1], ["stops", 0]]) {
    const tried = ["trial", "lead", "--only", "renewals-lost", "--at", url, "--", process.execPath, elector, word];
    const { status, said, complained } = await run([...PACKED, ...tried]);
    assert.equal(status, expected, `an elector that works ${word}: ${said}${complained}`);
  }
  for (const [args, status, why] of [
    [[], 0, /fencepost trial TASK -- COMMAND/],
    [["sell", "--", "x"], 3, /Unknown task "sell"\. Use one of: count, pay, lead/],
    [["count"], 3, /Missing the command that starts your client/],
    [["count", "--only", "x", "--", "x"], 3, /Unknown case "x"\. Use one of: quiet, no-answer/],
    [["count", "--at", url, "--", "no-such-program"], 3, /Cannot start no-such-program: command not found/],
    [["count", "--at", url, "--", "sh", "-c", "kill -KILL $$"], 2, /the client was terminated by SIGKILL/],
    [["count", "--at", url, "--start-timeout", "0.1", "--", "sleep", "15"], 2, /increase `--start-timeout`/],
    // Without an address it starts a Fencepost of its own.
    [["count", "--", process.execPath, "-e", "0"], 2, /The lab received no requests, and the client exited with code 0/],
  ]) {
    const ended = await run([...PACKED, "trial", ...args]);
    assert.match(ended.said + ended.complained, why);
    assert.equal(ended.status, status, args.join(" "));
  }
}

/** From a Git address, with the npm of Node 22 and with the one that refuses such packages by itself. */
async function runsFromABranch() {
  const repository = join(folder, "repository");
  cpSync(unpacked, repository, { recursive: true });
  const git = (...args) => execFileSync("git", ["-C", repository, "-c", "user.name=t", "-c", "user.email=t@t", ...args]);
  git("init", "--quiet", "--initial-branch=release");
  git("add", "--all", "--force");
  git("commit", "--quiet", "--message=release");
  for (const npm of ["npm@10", "npm@12"]) {
    const address = `git+file://${repository}#release`;
    const { said, complained } = await run(["--yes", npm, "exec", "--yes", "--allow-git=all", "--", address, "--help"]);
    assert.match(said, /Deploy to your Cloudflare account/, `${npm}: ${complained}`);
  }
}

try {
  copyFileSync(archive, join(folder, basename(archive)));
  const running = await keepsItsLabs(["--port", "0", "--data", LABS, "--no-open"]);
  await refusesInOneLine(running);
  await isOnTrial(running);
  // Both mostly wait; neither leaves the other without its folder.
  const ends = await Promise.allSettled([isDeployedAndRemoved(running), runsFromABranch()]);
  for (const { reason } of ends) if (reason) throw reason;
} finally {
  // What a failure leaves running would go on for ever.
  for (const child of children) await stop({ child });
  rmSync(folder, { recursive: true, force: true });
}
