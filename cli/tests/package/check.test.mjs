// `fencepost exercise` and `fencepost check`, on workerd. `../exercises/all.mjs` judges many more programs.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { sweep } from "../../../xtask/test-support/sweep.mjs";
import { exercises } from "../../check/exercises.mjs";
import { edited } from "../exercises/variants.mjs";
import sample from "../../../frontend/src/pages/schedule/sample.json" with { type: "json" };
import { Computer, LIMIT, PACKAGE, VERDICT, WEEKLY_LIMIT } from "./support.mjs";

/** The invariant that each starter violates, and a value that its storage must show. */
const FAILURES = {
  renewal: ["No revival", "lastToken"],
  "claim-before-write": ["Fencing", "highWaterMark"],
  "duplicate-write": ["Idempotency", "red"],
  "two-holds": ["No overdraft", "hold:rent"],
  "missing-alarm": ["No participant left in doubt", "transaction"],
  "deciding-twice": ["Agreement", "decision"],
};
const SOURCE = "work/src/index.ts";
const SCHEDULE = "work/.fencepost/schedule.json";

const withAcquire = (code) => edited("renewal", ["const active", `${code}; const active`]);

class Learner extends Computer {
  static async of(t, exercise) {
    const learner = new Learner(t, { GITHUB_ACTIONS: "" });
    await learner.run(`exercise ${exercise} work`);
    return learner;
  }

  read = (path) => readFileSync(join(this.home, path), "utf8");
  save = (source) => writeFileSync(join(this.home, SOURCE), source);

  /** Starts `check` in its own process group. `until` returns the next matching line of output. */
  startCheck(t, ...flags) {
    const [node, script] = this.launcher;
    const child = spawn(node, [script, "check", "work", ...flags], { cwd: this.home, env: this.env, detached: true });
    t.after(() => child.kill());
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const stderr = text(child.stderr);
    async function until(pattern) {
      for (let line; !(line = await lines.next()).done;) if (pattern.test(line.value)) return line.value;
      assert.fail(`The output ended before ${pattern}. ${await stderr}`);
    }
    return { child, until, stderr, exited: once(child, "exit") };
  }
}

/** Waits until the child's process group has no live process. */
async function processesGone(t, child) {
  const isAlive = new RegExp(`^\\s*${child.pid}\\s+[^Z\\s]`, "m");
  while (isAlive.test(execFileSync("ps", ["-A", "-o", "pgid=,stat="], { encoding: "utf8" }))) {
    await sleep(50, null, { signal: t.signal });
  }
}

for (const { name } of sweep(exercises, ({ name }) => name === sample.exercise)) {
  test(`exercise ${name}: the starter fails and the solution survives`, LIMIT, async (t) => {
    const [invariant, stored] = FAILURES[name];
    const learner = await Learner.of(t, name);
    const { stdout } = await learner.run("check work --junit out/report.xml", { code: 1 });
    assert.ok(stdout.includes(`Invariant violated: ${invariant}`), stdout);
    assert.ok(learner.read("work/README.md").includes(`**${invariant}.**`));
    assert.match(learner.read("out/report.xml"), /<testsuite name="check [\w-]+" tests="\d+" failures="1"/);
    const schedule = JSON.parse(learner.read(SCHEDULE));
    if (name === sample.exercise) assert.deepEqual(sample, schedule, "the schedule viewer's sample is outdated");
    const { events } = schedule;
    assert.ok(events.length <= 25, `The schedule has ${events.length} events.`);
    assert.equal(events.at(-1).kind, "violation");
    assert.ok(events.findLast((event) => event.tables).tables.some(({ rows }) => rows.flat().includes(stored)));

    learner.save(edited(name));
    assert.match((await learner.run("check work")).stdout, /survived \d{3,} schedules/);
    assert.ok(!existsSync(join(learner.home, SCHEDULE)));
  });
}

const program = (path) => readFileSync(new URL(`../exercises/programs/${path}.ts`, import.meta.url), "utf8");

test("a random workload finds a cleanup after a long idle period, and says what it erased", WEEKLY_LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(program("renewal/wrong-idle-cleanup"));
  const { stdout } = await learner.run("check work --thorough --junit report.xml", { code: 1 });
  assert.match(stdout, /FAILED +random workloads/);
  assert.match(stdout, /1 day \d\d:\d\d:\d\d\.\d\d {2}Lease authority erases its storage\./);
  assert.equal(stdout.match(/ calls `/g).length, 2, stdout);
  assert.match(learner.read("report.xml"), /Replay: .* check work --thorough/);
});

test("a schedule says why a coordinator never recovers", LIMIT, async (t) => {
  const learner = await Learner.of(t, "missing-alarm");
  const failure = async () => (await learner.run("check work", { code: 1 })).stdout;
  assert.match(await failure(), /Coordinator crashes\.\n.* No alarm is set\./);

  learner.save(program("missing-alarm/wrong-constructor-resets-alarm"));
  assert.match(await failure(), /hibernates and loses its memory[^]*The constructor replaces the alarm/);

  learner.save(edited("missing-alarm", ["const stub =", "const stub = (this.stubs ??= {})[account] ??="]));
  const brokenStub = await failure();
  assert.match(brokenStub, /the stub for account \w+ is broken/);
  assert.doesNotMatch(brokenStub, /A timer/);
});

test("check reports bad input without a verdict, and exercise never overwrites", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  for (const [args, message, source = "// My work"] of [
    ["exercise renewal work", /already contains src\/index\.ts/],
    ["exercise nope other", /Unknown exercise "nope"\. Use one of: renewal,/],
    ["exercise renewal", /Missing the folder/],
    ["check work --fast", /Unknown option '--fast'/],
    ["check other", /"other" has no fencepost\.json/],
    ["check work", /Cannot compile[^]*src\/index\.ts:2:/, "\nexport class {"],
    ["check work", /must export a class named LeaseAuthority/],
    ["check work", /has no renew\(\) method/, edited("renewal", ["renew(", "extend("])],
    ["check work", /failed to start: .*oops/, edited("renewal", ["acquire(", "field = oops(); acquire("])],
    ["check work", /not support fetch\(\) \(index\.ts:7\)/, withAcquire('try { fetch("data:,"); } catch {}')],
    ["check work", /has no alarm\(\) method/, withAcquire("this.ctx.storage.setAlarm(Date.now() + 1e9)")],
  ]) {
    learner.save(source);
    const { stdout, stderr } = await learner.run(args, { code: 3 });
    assert.match(stderr, message);
    assert.doesNotMatch(stderr, /^\s+at /m);
    assert.doesNotMatch(stdout, VERDICT);
    assert.equal(learner.read(SOURCE), source);
  }
});

test("an exception names its file and line", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  const source = withAcquire("this.typo.get()");
  learner.save(source);
  const line = source.split("\n").findIndex((code) => code.includes("typo")) + 1;
  const { stdout } = await learner.run("check work", { code: 1 });
  assert.match(stdout, new RegExp(`TypeError: .* \\(index\\.ts:${line}\\)`));
});

test("an exception that the class caught is shown before the violation", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(withAcquire('try { this.typo.get(); } catch { return { outcome: "held" }; }'));
  const { stdout } = await learner.run("check work", { code: 1 });
  assert.match(stdout, /^Your code catches `TypeError: .* \(index\.ts:7\)`\.\n\nInvariant violated: Availability/m);
});

test("UTF-8 is read with or without a byte-order mark, and a file in another encoding is named", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  const write = (path, bytes) => writeFileSync(join(learner.home, "work", path), bytes);
  const imports = 'import { first } from "./first"; import second from "./second.json";';
  const files = {
    "src/index.ts": `${imports} ${withAcquire("throw new Error(first + second)")}`,
    "src/first.ts": 'export const first = "é";',
    "src/second.json": '"ü"',
  };
  for (const name of ["fencepost.json", "package.json", "tsconfig.json"]) files[name] = learner.read(`work/${name}`);
  for (const mark of ["\ufeff", ""]) {
    for (const [path, text] of Object.entries(files)) write(path, mark + text);
    assert.match((await learner.run("check work", { code: 1 })).stdout, /Error: éü \(index\.ts:7\)/);
  }

  for (const [path, bytes] of [
    ...Object.entries(files).map(([name, text]) => [name, Buffer.from(`\ufeff${text}`, "utf16le")]),
    ["src/index.ts", Buffer.from(files["src/index.ts"], "utf16le")],
    ["src/first.ts", Buffer.from(files["src/first.ts"], "latin1")],
  ]) {
    write(path, bytes);
    const { stderr } = await learner.run("check work", { code: 3 });
    assert.ok(stderr.includes(`${join(path)} is not UTF-8 text. Save it as UTF-8.`), stderr);
    write(path, files[path]);
  }
});

test("running out of memory is reported with the limit", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(withAcquire("for (const all = []; ; ) all.push(new Uint8Array(2 ** 24).fill(1))"));
  const { stderr } = await learner.run("check work", { code: 3 });
  assert.match(stderr, /^Your code ran out of memory: the checker allows \d+ MB.*\n$/);
});

test("a check that stalls below the memory limit names its memory use", WEEKLY_LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(withAcquire("for (const all = []; ; ) if (all.length < 25) all.push(new Uint8Array(2 ** 24).fill(1))"));
  const { stderr } = await learner.run("check work", { code: 3 });
  assert.match(stderr, /It was running out of memory: the runtime had reached \d{3} MB.*\n$/);
});

test("a violation that does not recur is inconclusive", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(withAcquire("if (!Math.hasRun) return (Math.hasRun = true)"));
  assert.match((await learner.run("check work", { code: 2 })).stdout, /did not recur/);
});

test("an endless loop or Ctrl+C gives one message and leaves no process", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  learner.save(withAcquire("while (true) {}"));
  const hung = learner.startCheck(t);
  assert.deepEqual(await hung.exited, [3, null]);
  assert.match(await hung.stderr, /^Your code did not yield for 10 seconds\. Look for an endless loop.*\n$/);
  await processesGone(t, hung.child);

  learner.save(edited("renewal"));
  const interrupted = learner.startCheck(t);
  await interrupted.until(/passed/);
  interrupted.child.kill("SIGINT");
  assert.deepEqual(await interrupted.exited, [130, null]);
  assert.equal(await interrupted.stderr, "The check was interrupted, so there is no verdict.\n");
  await processesGone(t, interrupted.child);
});

test("--watch serves the failure, outlives errors, and then passes the reference class", LIMIT, async (t) => {
  const learner = await Learner.of(t, "renewal");
  const { child, until, exited } = learner.startCheck(t, "--watch");
  const [url] = /http\S+/.exec(await until(/Timeline/));
  const shown = async () => (await fetch(new URL("/api/schedule", url))).json();
  assert.equal((await shown()).invariant, "No revival");
  await until(/Watching/);

  learner.save("export class {");
  await until(/Watching/);
  learner.save(withAcquire("while (true) {}"));
  await until(/Checking/);
  cpSync(join(PACKAGE, "examples/typescript/src"), join(learner.home, "work/src"), { recursive: true });
  await until(/A file changed/);
  assert.match(await until(VERDICT), /survived/);
  await until(/Watching/);
  assert.equal(await shown(), null);

  child.kill("SIGINT");
  assert.deepEqual(await exited, [0, null]);
  await processesGone(t, child);
});
