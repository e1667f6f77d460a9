// Measures the checker on mutants of the solutions. Fails unless `survivors.json` explains exactly
// the mutants that survive. CI runs it weekly.
//
// Usage: node cli/tests/exercises/mutants.mjs [PATTERN]

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { bundle } from "../../check/bundle.mjs";
import { search } from "../../check/workerd.mjs";
import { mutants } from "./mutate.mjs";
import SURVIVORS from "./survivors.json" with { type: "json" };

const scratch = mkdtempSync(join(tmpdir(), "fencepost-mutants-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

async function judge({ exercise, source }) {
  const file = join(scratch, "mutant.ts");
  writeFileSync(file, source);
  // Shrinking takes longer than finding the violation, and does not change the count.
  const found = new AbortController();
  const onUpdate = ({ type }) => type === "shrinking" && found.abort();
  try {
    const { type } = await search(await bundle(file, exercise.class), onUpdate, { signal: found.signal });
    return type === "failed" ? "caught" : type;
  } catch (error) {
    return found.signal.aborted ? "caught" : `no verdict (${error.message})`;
  }
}

const pattern = new RegExp(process.argv[2] ?? "");
const selected = mutants().filter(({ name }) => pattern.test(name));
const outcomes = [];
let mismatches = 0;
for (const mutant of selected) {
  const outcome = await judge(mutant);
  const isExpected = outcome === (mutant.name in SURVIVORS ? "survived" : "caught");
  console.log(`${isExpected ? "ok   " : "WRONG"} ${outcome}: ${mutant.name}`);
  outcomes.push(outcome);
  mismatches += Number(!isExpected);
}
const count = (outcome) => outcomes.filter((other) => other === outcome).length;
console.log(`Of ${selected.length} mutants, ${count("caught")} were caught and ${count("survived")} survived.`);
if (mismatches > 0) console.log(`${mismatches} do not match survivors.json. Fix the checker, or update that file.`);
process.exitCode = selected.length > 0 && mismatches === 0 ? 0 : 1;
