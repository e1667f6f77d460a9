// Records a model checker search, and a schedule from the exercise checker.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { BreakPage } from "../../pages.mjs";

const CLI = join(import.meta.dirname, "../../../../cli/fencepost.mjs");
const RULE = "abort_tombstone";

/** @type {import("./recorders.mjs").Recorder} */
export async function recordSearch(fixture, page) {
  const checker = new BreakPage(page);
  await checker.open();
  await checker.rule("write_once_decision").check();
  await checker.rule(RULE).uncheck();
  await checker.bound("Lost messages").fill("1");
  await checker.bound("Lost messages").press("Tab");
  const result = await checker.search();
  fixture.add({
    title: "a link has a search's rules and bounds, and finds a counterexample of the same length",
    view: "search",
    url: page.url(),
    expected: { off: [RULE], losses: 1, result, steps: await checker.schedule.count() },
  });
}

/** @type {import("./recorders.mjs").Recorder} */
export async function recordSchedule(fixture) {
  const cwd = mkdtempSync(join(tmpdir(), "fencepost-schedule-"));
  const run = (...args) => spawnSync(process.execPath, [CLI, ...args], { cwd, encoding: "utf8" });
  try {
    run("exercise", "renewal", "starter");
    const check = run("check", "starter", "--no-open");
    assert.equal(check.status, 1, `the starter code must violate an invariant: ${check.stderr}`);
    const text = readFileSync(join(cwd, "starter/.fencepost/schedule.json"), "utf8");
    const { invariant, events } = JSON.parse(text);
    fixture.add({
      title: "a schedule file has its invariant and events",
      view: "schedule",
      url: "/schedule",
      file: fixture.addFile("files/schedule.json", text),
      expected: { invariant, events: events.length },
    });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
