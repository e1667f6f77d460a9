// Preloaded into the CLI with `node --import`. Makes Linux treat files as Node on Windows does.

import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { resolve } from "node:path";

const { cpSync, rmSync, unlinkSync } = fs;
const isAscii = (path) => /^[ -~]*$/.test(resolve(path));

/** Processes and descriptors can vanish while they are listed. */
function orNothing(list) {
  try {
    return list();
  } catch {
    return [];
  }
}

/** The files that a process and its children have open. */
function openFiles(pid) {
  const children = orNothing(() => fs.readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? []);
  const descriptors = orNothing(() => fs.readdirSync(`/proc/${pid}/fd`));
  const own = descriptors.flatMap((fd) => orNothing(() => [fs.readlinkSync(`/proc/${pid}/fd/${fd}`)]));
  return [...own, ...children.flatMap(openFiles)];
}

/** With `ALWAYS_LOCKED`, a virus scanner never lets go of any file. */
const isOpen = (path) =>
  process.env.ALWAYS_LOCKED || openFiles(process.pid).some((file) => `${file}/`.startsWith(`${resolve(path)}/`));

/** Retries with linear backoff, as `rmSync` does. A killed process takes a moment to close its files. */
function rejectIfOpen(path, { maxRetries = 0, retryDelay = 100 } = {}) {
  for (let retry = 1; isOpen(path); retry++) {
    if (retry > maxRetries) {
      throw Object.assign(new Error(`EBUSY: resource busy or locked, unlink '${path}'`), { code: "EBUSY", path });
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retry * retryDelay);
  }
}

fs.unlinkSync = (path) => {
  rejectIfOpen(path);
  unlinkSync(path);
};
fs.rmSync = (path, options) => {
  rejectIfOpen(path, options);
  rmSync(path, options);
};
// https://github.com/nodejs/node/issues/61878
fs.cpSync = (from, to, options) => {
  if (options?.filter || (isAscii(from) && isAscii(to))) cpSync(from, to, options);
};
syncBuiltinESMExports();
