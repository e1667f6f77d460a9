// Tests `fencepost search`, and the starter that `fencepost init model` writes.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Computer, LIMIT, ROOT } from "./support.mjs";

const example = (name) => readFileSync(join(ROOT, "lessons/scenes/models", `${name}.ts`), "utf8");
const [BROKEN, FIXED] = [example("oversold"), example("oversold.fixed")];
const UNTESTED = FIXED.replace("stock: 1 }", "stock: 0 }");
/** Its search takes far longer than any test waits. */
const ENDLESS = example("job-ran-twice.fixed")
  .replace("B: bill", "B: bill, C: bill")
  .replace("  let draft", `${"  await invoice.read();\n".repeat(12)}  let draft`);

function withFiles(t, files) {
  const computer = new Computer(t);
  for (const [name, contents] of Object.entries(files)) writeFileSync(join(computer.home, name), contents);
  return computer;
}

test("the starter type-checks, and fails with the file and line of each request", LIMIT, async (t) => {
  const computer = new Computer(t);
  await computer.run("init model models");
  execFileSync(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc"), "-p", join(computer.home, "models")]);
  const { stdout } = await computer.run("search models/fencepost.d.ts models/model.ts", { code: 1 });
  assert.match(stdout, /^models\/model\.ts: A run with no fault breaks “Both deposits count”\.\n/);
  const lines = readFileSync(join(computer.home, "models/model.ts"), "utf8").split("\n");
  const requests = [...stdout.matchAll(/model\.ts:(\d+) .* account: (read|write)/g)];
  assert.equal(requests.length, 4);
  for (const [, line, call] of requests) assert.match(lines[line - 1], new RegExp(`account\\.${call}`));
});

test("the exit code and the JUnit report have each verdict", LIMIT, async (t) => {
  const computer = withFiles(t, {
    "holds.ts": FIXED,
    "broken.ts": BROKEN,
    "stuck.ts": example("stuck-flag"),
    "untested.ts": UNTESTED,
    "typo.ts": BROKEN.replace("item.read", "item.raed").replace("await item.add", "item.add"),
  });
  for (const [files, code, pattern] of [
    ["holds.ts", 0, /The rule holds.*up to 3 faults.*left out/s],
    ["stuck.ts", 1, /can get stuck/],
    ["holds.ts untested.ts", 2, /No run tested.*1 inconclusive, 1 held/s],
    ["untested.ts broken.ts", 1, /1 failed, 1 inconclusive/],
    ["typo.ts broken.ts untested.ts holds.ts", 3, /typo\.ts:8:\d+: .*raed.*\ntypo\.ts:10:3: .*await.*1 held/s],
  ]) {
    assert.match((await computer.run(`search ${files} --junit out/report.xml`, { code })).stdout, pattern);
  }
  const report = readFileSync(join(computer.home, "out/report.xml"), "utf8");
  assert.match(report, /tests="4" failures="1" skipped="1" errors="1"/);
  assert.match(report, /name="broken\.ts".*<failure message="A run with no fault.*broken\.ts:10/);
});

test("a file that can't be searched is named with its cause", LIMIT, async (t) => {
  const computer = withFiles(t, {
    "steps.txt": "clients A\nlease lock\n",
    "wide.ts": Buffer.from(`\ufeff${BROKEN}`, "utf16le"),
    "huge.ts": BROKEN.padEnd(1_000_001),
    "no-rule.ts": BROKEN.replace(/^rule.*/m, ""),
  });
  const { stdout } = await computer.run("search missing.ts . steps.txt wide.ts huge.ts no-rule.ts", { code: 3 });
  assert.match(stdout, /not exist.*a folder.*no model.*not UTF-8.*1 MB.*has no rule.*6 could not run/s);
  assert.match((await computer.run("search", { code: 3 })).stderr, /init model FOLDER/);
});

test("CRLF, tabs and a byte-order mark give the same result", LIMIT, async (t) => {
  const saved = `\ufeff${BROKEN.replaceAll("\n", "\r\n").replaceAll("  ", "\t")}`;
  const print = (text) => withFiles(t, { "m.ts": text }).run("search m.ts", { code: 1 });
  assert.deepEqual(await print(saved), await print(BROKEN));
});

test("each variant of a script is searched, also with job lines, and --markdown draws a failure", LIMIT, async (t) => {
  const computer = withFiles(t, {
    "both.txt": `variant old "Old"\nvariant new "New"\n[old] model\n${BROKEN}end model\n[new] model\n${FIXED}end model\n`,
    "jobs.txt": 'clients A B\nprovider stripe\nrule "Once" stripe.charges <= 1\njob bill\n  charge stripe amount=49\n',
  });
  const { stdout } = await computer.run("search both.txt --markdown", { code: 1 });
  assert.match(stdout, /^### both\.txt \\\[old\\\]\n.*breaks.*```mermaid\nsequenceDiagram\n.*new\\\]\n.*holds/s);
  assert.match((await computer.run("search jobs.txt", { code: 1 })).stdout, /jobs\.txt:5 .*charge \$49/);
});

test("--watch searches again after each change, and cancels a search in progress", LIMIT, async (t) => {
  const computer = withFiles(t, { "first.model": BROKEN, "second.ts": ENDLESS });
  const { until } = computer.start("search first.model second.ts --watch");
  await until(/^first\.model: .*breaks/);
  writeFileSync(join(computer.home, "second.ts"), FIXED);
  assert.match((await until(/^second\.ts: .*/))[0], /The rule holds/);
  writeFileSync(join(computer.home, "first.model"), FIXED);
  await until(/^first\.model: The rule holds/);
});
