// Generates mutants of the solutions: copies with one mechanical change to one line.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { exercises } from "../../check/exercises.mjs";
import { EXERCISES } from "../../check/paths.mjs";

/** Each match of a pattern makes one mutant. */
const REPLACEMENTS = [
  [/(?<=^if \().*?(?=\) (return|this|kv|await|\{))/g, "true"],
  [/ < /g, " <= "],
  [/ < /g, " > "],
  [/ === /g, " !== "],
  [/ !== /g, " === "],
  [/ && /g, " || "],
  [/ \+ /g, " - "],
  [/ \+ 1\b/g, " + 2"],
  [/\?\? 0/g, "?? 1"],
  [/Math\.max/g, "Math.min"],
  [/Math\.min/g, "Math.max"],
  [/\.every/g, ".some"],
  [/allSettled/g, "all"],
  [/await (?=this\.#)/g, "void "],
  [/(?<=decide\()"aborted"/g, '"committed"'],
];

const METHOD = /^ {2}(?:override )?(async )?(#?\w+)\(.* \{$/;
const IS_STATEMENT = /^(if \(|kv\.|sql\.|this\.|await ).*;$/;
const WRITES = /\.(put|delete|setAlarm|deleteAlarm|#grant)\b|"INSERT /;

/** Yields a description and the new code for each mutation of one line. */
function* mutations(code, canYield) {
  if (IS_STATEMENT.test(code)) yield [`delete: ${code}`, ""];
  // A commit before a write lets other requests in, and adds a crash point.
  if (canYield && WRITES.test(code)) yield [`sync before: ${code}`, `await this.ctx.storage.sync(); ${code}`];
  for (const [pattern, replacement] of REPLACEMENTS) {
    for (const { index, 0: match } of code.matchAll(pattern)) {
      const changed = code.slice(0, index) + replacement + code.slice(index + match.length);
      yield [`change to: ${changed}`, changed];
    }
  }
}

function* mutantsOf(exercise) {
  const source = readFileSync(join(EXERCISES, exercise.name, "solution.ts"), "utf8");
  const lines = source.split("\n");
  let method;
  for (const [index, line] of lines.entries()) {
    const [, isAsync, name] = METHOD.exec(line) ?? [];
    if (name) {
      // A method can become async only if the class never needs its result synchronously.
      const canYield = isAsync || (name !== "constructor" && !source.includes(`this.${name}(`));
      method = { name, index, isAsync, canYield };
    }
    const code = line.trim();
    if (!method || !line.startsWith("    ") || code.startsWith("//")) continue;
    for (const [description, changed] of mutations(code, method.canYield)) {
      const mutated = lines.with(index, changed);
      if (description.startsWith("sync") && !method.isAsync) mutated[method.index] = `async ${lines[method.index]}`;
      yield { name: `${exercise.class}.${method.name}, ${description}`, exercise, source: mutated.join("\n") };
    }
  }
}

/** Where two solutions have the same line in the same method, only the first is mutated. */
export function mutants() {
  const all = exercises.flatMap((exercise) => [...mutantsOf(exercise)]);
  return all.filter((mutant, index) => all.findIndex(({ name }) => name === mutant.name) === index);
}
