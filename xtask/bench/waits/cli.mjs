// The waits of the CLI's user. Memory is the sum over the command's processes.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { MODEL_LINES, selling } from "./models.mjs";
import { TIMEOUT_MS, peakMb } from "./row.mjs";

const ROOT = join(import.meta.dirname, "../../..");

/**
 * The peak memory of a process and of its running descendants, in MB.
 * @param {number} pid
 * @returns {number}
 */
function treeMb(pid) {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((task) => readFileSync(`/proc/${pid}/task/${task}/children`));
    const children = lists.join(" ").match(/\d+/g) ?? [];
    return children.reduce((sum, child) => sum + treeMb(Number(child)), peakMb(pid));
  } catch {
    // It has just exited.
    return 0;
  }
}

/**
 * Runs a command until it succeeds, or until it has printed `ready`.
 * @param {string} cli
 * @param {string} cwd
 * @param {string[]} args
 * @param {RegExp} [ready]
 */
async function run(cli, cwd, args, ready) {
  const began = performance.now();
  const child = spawn(process.execPath, [join(cli, "fencepost.mjs"), ...args], { cwd, timeout: TIMEOUT_MS });
  let [output, mb, readyMs] = ["", 0, 0];
  const sample = () => (mb = Math.max(mb, treeMb(child.pid ?? 0)));
  const timer = setInterval(sample, 100);
  child.stderr.on("data", (text) => (output += text));
  child.stdout.on("data", (text) => {
    output += text;
    if (readyMs > 0 || !ready?.test(output)) return;
    readyMs = performance.now() - began;
    sample();
    child.kill("SIGINT");
  });
  const [code] = await once(child, "exit");
  clearInterval(timer);
  if (ready ? readyMs === 0 : code !== 0) throw new Error(`${args[0]}: ${output.trim().split("\n").at(-1)}`);
  return { ms: readyMs || performance.now() - began, mb };
}

/**
 * @param {string} name
 * @param {(cli: string, folder: string, size: number) => Promise<{ ms: number, mb: number }>} work Gets an empty folder.
 * @param {number[]} [sizes] Most commands have no input that grows.
 * @returns {import("./row.mjs").Row}
 */
const row = (name, work, sizes = [1]) => ({
  name,
  sizes,
  async measure(size, { cli }) {
    const folder = mkdtempSync(join(tmpdir(), "fencepost-bench-"));
    try {
      return await work(cli, folder, size);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
});

/** @param {string} exercise */
const checkRow = (exercise) =>
  row(`CLI: \`check\` the solution of \`${exercise}\``, (cli, folder) => {
    execFileSync(process.execPath, [join(cli, "fencepost.mjs"), "exercise", exercise, "mine"], { cwd: folder });
    copyFileSync(join(ROOT, "lessons/exercises", exercise, "solution.ts"), join(folder, "mine/src/index.ts"));
    return run(cli, folder, ["check", "mine", "--no-open"]);
  });

export const CLI_ROWS = [
  row("CLI: `serve`, until it listens", (cli, folder) =>
    run(cli, folder, ["serve", "--port", "0", "--no-open", "--data", "data"], /http:\/\//),
  ),
  row(
    "CLI: `search` a model that holds, in lines",
    (cli, folder, size) => {
      writeFileSync(join(folder, "model.ts"), selling(size, 50));
      return run(cli, folder, ["search", "model.ts"]);
    },
    MODEL_LINES,
  ),
  checkRow("renewal"),
  checkRow("deciding-twice"),
  row("CLI: `trial count` of a correct client", (cli, folder) =>
    run(cli, folder, ["trial", "count", "--", process.execPath, join(ROOT, "cli/tests/trial/repaired/count.mjs")]),
  ),
];
