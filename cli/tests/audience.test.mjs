// The question of a first `deploy`, and the budgets that it chooses. package/deploy.test.mjs uploads the result.

import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { chooseBudgets, describeBudgets } from "../deploy/budgets.mjs";
import { generateCode } from "../flags.mjs";

const MANUAL = readFileSync(new URL("../../docs/access.md", import.meta.url), "utf8");
const TYPED = "a\\b$HOME'*!";

function choose({ changes = {}, current, keys = [], isDryRun = false, setup = "" }) {
  const script = `
    import { chooseProtection } from ${JSON.stringify(import.meta.resolve("../deploy/audience.mjs"))};
    ${setup};
    const result = await chooseProtection(${JSON.stringify(changes)}, ${JSON.stringify(current)}, ${isDryRun}).catch(({ message }) => message);
    console.error(JSON.stringify(result ?? null));`;
  const args = ["--import", import.meta.resolve("./terminal.mjs"), "--input-type=module", "--eval", script];
  const env = { KEYS: JSON.stringify(keys) };
  const { stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
  return { stdout, result: JSON.parse(stderr) };
}

test("each answer gets a new code, only the public gets a guest budget, and a wrong answer is asked again", () => {
  const invited = choose({ keys: ["\n", "12\n", " 1\n"] });
  assert.equal(invited.stdout.match(/not one of the choices/g).length, 2);
  assert.deepEqual([invited.result.budget, invited.result.guestBudget], ["80000", undefined]);
  const { result } = choose({ keys: ["2\n"] });
  assert.deepEqual([result.budget, result.guestBudget], ["80000", "30000"]);
  assert.ok(result.wantsNewCode && invited.result.wantsNewCode);
  assert.match(generateCode(), /^[0-9a-f]{24}$/);
  assert.notEqual(generateCode(), generateCode());
});

test("Ctrl+C, Ctrl+D and the end of input cancel", () => {
  for (const keys of [["\x03"], ["\x04"], []]) assert.equal(choose({ keys }).result, "Canceled. Nothing was changed.");
});

test("a script is stopped, and told both ways to decide", () => {
  for (const setup of ["process.stdin.isTTY = false", "process.stdout.isTTY = false", "process.env.CI = 'true'"]) {
    for (const current of [undefined, {}]) {
      assert.match(choose({ setup, current }).result, /Set FENCEPOST_ACCESS_CODE .* or add --no-access-code/);
    }
  }
});

test("an owner who has decided gets no question", () => {
  for (const options of [
    { changes: { accessCode: "open-sesame" } },
    { changes: { accessCode: null } },
    { current: { hasAccessCode: true } },
    { current: { isOpen: true } },
    { current: {}, changes: { wantsNewCode: true } },
  ]) {
    assert.deepEqual(choose(options), { stdout: "", result: null });
  }
});

test("only an upgrade offers to stay open, and the other answers keep its budget", () => {
  assert.match(choose({ keys: ["3\n", "1\n"] }).stdout, /not one of the choices/);
  assert.equal(choose({ current: {}, keys: ["3\n"] }).result.accessCode, null);
  const { result } = choose({ current: { budget: "8000" }, keys: ["2\n"] });
  assert.deepEqual(result, { budget: "8000", guestBudget: "3000", wantsNewCode: true });
});

test("a dry run and the guest budget's flags get a code without a question", () => {
  for (const options of [{ isDryRun: true }, { changes: { guestBudget: "500" } }, { changes: { guestBudget: null } }]) {
    const { result } = choose(options);
    assert.ok(result.wantsNewCode);
    assert.deepEqual([result.budget, result.guestBudget], ["80000", options.changes?.guestBudget]);
  }
});

test("a given budget is kept, and the other is chosen to fit", () => {
  for (const [budget, guestBudget] of [
    ["8000", "3000"],
    ["2", "1"],
    ["500000", "30000"],
    [null, "30000"],
  ]) {
    assert.deepEqual(chooseBudgets({ budget }, true), { budget, guestBudget });
  }
  assert.throws(() => chooseBudgets({ guestBudget: "80000" }, true), /add a higher --budget/);
});

test("budgets are stated in learners and visitors", () => {
  for (const [budgets, expected] of [
    [{ budget: "80000" }, /about 64 invited learners.*\nBeyond.*$/],
    [{ budget: "80000", guestBudget: "30000" }, /about 40 invited learners.*\n.*about 69 visitors/],
    [{ budget: "900", guestBudget: "500" }, /less than one invited learner .*\n.*about 1 visitor /],
    [{ budget: null }, /^Invited learners have no daily budget\.$/],
    [{ budget: "500000" }, /quota of 100000 would run out first/],
  ]) {
    assert.match(describeBudgets(budgets), expected);
  }
});

test("the manual's command exports a code exactly as it was typed", { skip: process.platform === "win32" }, () => {
  const [command] = /^read .*/m.exec(MANUAL);
  const input = `${TYPED}\n`;
  assert.equal(
    spawnSync("bash", ["-c", `${command}; printenv FENCEPOST_ACCESS_CODE`], { input }).stdout.toString(),
    input,
  );
});

const lacksPowerShell = process.platform !== "linux" || spawnSync("pwsh", ["-Version"]).error;

test(
  "the manual's PowerShell command exports a code as it was typed",
  { skip: lacksPowerShell && "needs pwsh on Linux", timeout: 180_000 },
  async () => {
    const [command] = /^\$env:.*/m.exec(MANUAL);
    const env = {
      ...process.env,
      TERM: "dumb",
      POWERSHELL_TELEMETRY_OPTOUT: "1",
      COMMAND: `${command}; printenv FENCEPOST_ACCESS_CODE`,
    };
    // Read-Host needs a terminal, which `script` provides.
    const child = spawn("script", ["-qec", 'pwsh -NoProfile -Command "$COMMAND"', "/dev/null"], { env });
    let output = "";
    for await (const chunk of child.stdout) {
      output += chunk;
      if (String(chunk).includes("Access code")) child.stdin.write(`${TYPED}\r`);
    }
    assert.ok(output.includes(`\n${TYPED}\r\n`), output);
  },
);
