// Tests the files that `fencepost init` writes. The `examples` stage builds and runs the projects.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { readFiles } from "../../scaffold.mjs";
import { Computer, LIMIT, ROOT } from "./support.mjs";

test("init writes each project with its own token and the tool versions that CI tests", LIMIT, async (t) => {
  const computer = new Computer(t);
  const { devDependencies: tested } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const tokens = new Set();
  for (const language of ["rust", "typescript"]) {
    const { stdout } = await computer.run(["init", language, `new folder/${language}`]);
    const files = readFiles(join(computer.home, "new folder", language));
    assert.deepEqual(files, { ...files, ...readFiles(join(ROOT, "lessons/examples", language, "src"), "src/") });
    assert.deepEqual(tested, { ...tested, ...JSON.parse(files["package.json"]).devDependencies });
    for (const [, link] of files["README.md"].matchAll(/\]\((.+?)\)/g)) assert(link in files, link);
    for (const command of stdout.match(/(?<=^ {2}).+/gm)) assert(files["README.md"].includes(command), command);
    if (language === "rust")
      assert(stdout.includes(`worker-build@${/^worker = "=(.+)"/m.exec(files["Cargo.toml"])[1]} `));
    assert.match(files[".gitignore"], /^\/\.dev\.vars$/m);
    tokens.add(files[".dev.vars"]);
  }
  assert.equal(tokens.size, 2);
});

test("the TypeScript project's generated types match its Wrangler config", LIMIT, async (t) => {
  const computer = new Computer(t);
  await computer.run("init typescript app");
  const cwd = join(computer.home, "app");
  const before = readFiles(cwd);
  const [, ...args] = JSON.parse(before["package.json"]).scripts.types.split(" ");
  const env = { ...computer.env, WRANGLER_SEND_METRICS: "false" };
  execFileSync(process.execPath, [join(ROOT, "node_modules/wrangler/bin/wrangler.js"), ...args], { cwd, env });
  assert.equal(readFileSync(join(cwd, "src/env.d.ts"), "utf8"), before["src/env.d.ts"]);
});

test("init changes nothing if a file is in the way", LIMIT, async (t) => {
  const computer = new Computer(t);
  for (const [name, message] of [
    ["wrangler.toml", /already contains wrangler\.toml\. Nothing was changed/],
    ["tests", /Nothing was changed/],
  ]) {
    const folder = join(computer.home, `has-${name}`);
    mkdirSync(folder);
    writeFileSync(join(folder, name), "mine");
    await computer.failsInOneLine(["init", "typescript", folder], message);
    await computer.failsInOneLine(["init", "typescript", join(folder, name)], /is not a folder/);
    assert.deepEqual(readFiles(folder), { [name]: "mine" });
  }
});

test("init removes what it wrote if a later write fails", LIMIT, async (t) => {
  const computer = new Computer(t);
  symlinkSync("missing", join(computer.home, "tests"));
  await computer.failsInOneLine("init rust .", /Nothing was changed/);
  assert.deepEqual(readdirSync(computer.home), ["tests"]);
});

test("init rejects invalid arguments", LIMIT, async (t) => {
  const computer = new Computer(t);
  for (const args of ["init", "init rust", "init rust a b"])
    await computer.failsInOneLine(args, /needs a template and a folder/);
  await computer.failsInOneLine("init go app", /Unknown template "go"/);
  await computer.failsInOneLine(["init", "rust", ""], /folder name is empty/);
  assert.deepEqual(readdirSync(computer.home), []);
});
