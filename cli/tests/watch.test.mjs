// The changes that make `check --watch` run again.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";

/** Prints the source at each run. `watch` never returns, so it needs a process of its own. */
const SCRIPT = `
  const { readFile } = await import("node:fs/promises");
  const { watch } = await import(${JSON.stringify(import.meta.resolve("../watch.mjs"))});
  await watch("src", async () => console.log(await readFile("src/index.ts", "utf8").catch(() => "missing")));`;

test("a watch follows a file that is replaced, and a folder that is deleted", { timeout: 60_000 }, async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "fencepost-watch-"));
  const [folder, source, backup] = ["src", "src/index.ts", "backup"].map((path) => join(cwd, path));
  const save = (text) => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(source, text);
  };
  writeFileSync(backup, "a >= b");
  save("a <= b");
  const child = spawn(process.execPath, ["--input-type=module", "--eval", SCRIPT], { cwd });
  t.after(() => {
    child.kill();
    rmSync(cwd, { recursive: true });
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  async function untilRunWith(text) {
    for (let line; !(line = await lines.next()).done;) if (line.value === text) return;
    assert.fail(`The watch ended before a run with "${text}".`);
  }

  await untilRunWith("a <= b");
  // The backup is older, and has the same size.
  renameSync(backup, source);
  await untilRunWith("a >= b");
  rmSync(folder, { recursive: true });
  await untilRunWith("missing");
  for (const text of ["created", "edited"]) {
    save(text);
    await untilRunWith(text);
  }
});
