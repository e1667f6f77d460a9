// The warning of `serve` about a dropped access code or budget.

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { recordControls } from "../serve/controls.mjs";

test("a dropped control is reported until it is restored or its record is deleted", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "fencepost-controls-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const start = (vars) => recordControls(folder, vars).join("\n");
  const all = { ACCESS_CODE: "open-sesame", DAILY_BUDGET: "500", GUEST_BUDGET: "100" };
  assert.equal(start({}), "");
  assert.equal(start(all), "");
  assert.match(start({ ...all, DAILY_BUDGET: "" }), /without:\n {2}a daily budget \(--budget\)\nRestart/);
  assert.match(start({}), /an access code.*\n.*a daily budget.*\n.*a guest budget/);
  assert.equal(start({ ...all, ACCESS_CODE: "new-sesame" }), "");

  const [, file] = /delete (.+) to end/.exec(start({}));
  assert.doesNotMatch(readFileSync(file, "utf8"), /sesame/);
  rmSync(file);
  assert.equal(start({}), "");

  mkdirSync(file);
  assert.match(start(all), /^Warning: cannot record/);
});
