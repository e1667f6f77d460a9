// Notices when a data folder is served without an access code or a budget that it had before.
//
// The folder records only which controls were set, never their values.

import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";

import { whyUnwritable } from "../files.mjs";

const CONTROLS = Object.entries({
  ACCESS_CODE: "an access code (FENCEPOST_ACCESS_CODE), so anyone who can reach it can create labs and rooms",
  DAILY_BUDGET: "a daily budget (--budget)",
  GUEST_BUDGET: "a guest budget (--guest-budget)",
});

/**
 * Records this start's controls, and returns any warnings. A dropped control stays in the record, because an
 * unattended restart would otherwise use up the only warning.
 *
 * @param {string} folder
 * @param {Record<string, string | undefined>} vars the Worker's variables
 * @returns {string[]}
 */
export function recordControls(folder, vars) {
  const file = resolve(folder, "fencepost-controls");
  const recorded = readNames(file);
  const warnings = [];
  const added = CONTROLS.map(([name]) => name).filter((name) => vars[name] && !recorded.includes(name));
  try {
    if (added.length > 0) writeFileSync(file, `${[...recorded, ...added].join("\n")}\n`);
  } catch (error) {
    warnings.push(`Warning: cannot record the access settings in ${file}: ${whyUnwritable(error)}.`);
  }
  const dropped = CONTROLS.filter(([name]) => !vars[name] && recorded.includes(name));
  if (dropped.length > 0) {
    warnings.push(`Warning: unlike an earlier server on this data folder, this one runs without:
${dropped.map(([, label]) => `  ${label}`).join("\n")}
Restart with the missing settings. If the change is intended, delete ${file} to end this warning.`);
  }
  return warnings;
}

/**
 * @param {string} file
 * @returns {string[]}
 */
function readNames(file) {
  try {
    return readFileSync(file, "utf8").match(/\w+/g) ?? [];
  } catch {
    return [];
  }
}
