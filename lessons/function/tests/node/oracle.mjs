// Runs each model of cases.json in Node, and prints what its first client did. See record.rs.

import { readFileSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";

import { begin, runFirstClient } from "./fencepost.mjs";

registerHooks({
  resolve: (name, context, next) =>
    next(name === "fencepost" ? new URL("fencepost.mjs", import.meta.url).href : name, context),
});

const folder = process.argv[2];
const results = [];
for (const [index, { source, responses }] of JSON.parse(readFileSync(join(folder, "cases.json"), "utf8")).entries()) {
  const file = join(folder, `${index}.mts`);
  writeFileSync(file, source);
  // The last client may still be running, past a failed assertion.
  await setImmediate();
  begin(responses);
  results.push(await import(pathToFileURL(file).href).then(runFirstClient, (error) => [{ rejected: String(error) }]));
}
console.log(JSON.stringify(results));
