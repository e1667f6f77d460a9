// Judges every known program, or those whose names match a regular expression. CI runs it weekly.
//
// Usage: node cli/tests/exercises/all.mjs [PATTERN]

import { existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

import { bundle } from "../../check/bundle.mjs";
import { exercises } from "../../check/exercises.mjs";
import { EXAMPLE, EXERCISES } from "../../check/paths.mjs";
import { search } from "../../check/workerd.mjs";
import { edited, VARIANTS } from "./variants.mjs";

const scratch = mkdtempSync(join(tmpdir(), "fencepost-variants-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

/** Yields each program's name, its expected verdict or violated invariant, and its file. */
function* programs(exercise) {
  const { name } = exercise;
  yield ["starter", "failed", join(EXERCISES, name, "starter.ts")];
  yield ["solution", "survived", join(EXERCISES, name, "solution.ts")];
  if (exercises.find((other) => other.class === exercise.class) === exercise) {
    yield ["reference", "survived", join(EXAMPLE, "src/index.ts")];
  }
  const snippets = join(import.meta.dirname, `snippets/${name}.ts`);
  if (existsSync(snippets)) yield ["snippets", "survived", snippets];
  for (const [title, expected, ...edits] of VARIANTS[name]) {
    const file = join(scratch, "variant.ts");
    writeFileSync(file, edited(name, ...edits));
    yield [`variant: ${title}`, expected, file];
  }
  for (const path of globSync(`programs/${name}/*.ts`, { cwd: import.meta.dirname }).toSorted()) {
    const title = basename(path, ".ts");
    yield [title, title.startsWith("correct") ? "survived" : "failed", join(import.meta.dirname, path)];
  }
}

async function judge(file, className) {
  let schedules = 0;
  const count = (update) => (schedules += Number(update.type === "progress"));
  try {
    return { ...(await search(await bundle(file, className), count)), schedules };
  } catch (error) {
    return { type: "error", reason: error.message, schedules };
  }
}

const pattern = new RegExp(process.argv[2] ?? "");
const results = [];
for (const exercise of exercises) {
  for (const [title, expected, file] of programs(exercise)) {
    const name = `${exercise.name}/${title}`;
    if (!pattern.test(name)) continue;
    const startedAt = Date.now();
    const { type, failure, reason, schedules } = await judge(file, exercise.class);
    const isExpected = expected === type || expected === failure?.invariant;
    const outcome = failure ? `${failure.invariant}, ${failure.events.length} events` : type;
    const seconds = ((Date.now() - startedAt) / 1000).toFixed(1);
    console.log(`${isExpected ? "ok   " : "WRONG"} ${name}: ${outcome} (${schedules} schedules, ${seconds} s)`);
    if (!isExpected) console.log(`      Expected: ${expected}. ${failure?.violation ?? reason ?? ""}`);
    results.push(isExpected);
  }
}
console.log(`${results.filter(Boolean).length} of ${results.length} programs were judged as expected.`);
process.exitCode = results.length > 0 && results.every(Boolean) ? 0 : 1;
