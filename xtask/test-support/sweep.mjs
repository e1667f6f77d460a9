// Selects the exhaustive cases, which run only in the weekly tier. `src/sweep.rs` does the same for Rust.

import assert from "node:assert/strict";

const setting = process.env.FENCEPOST_SWEEPS ?? "";
assert.match(setting, /^(full)?$/, `FENCEPOST_SWEEPS is \`${setting}\`: use \`full\`, or unset it`);
const IS_WEEKLY = setting === "full";

/** The options of a test that runs only in the weekly tier. xtask/src/test/node.rs knows this reason. */
export const WEEKLY = { skip: !IS_WEEKLY && "weekly" };

/**
 * The cases to run: all of them in the weekly tier, and otherwise a sample.
 *
 * @template Case
 * @param {Case[]} all
 * @param {(one: Case, index: number) => boolean} [isSample] by default, only the first case
 */
export function sweep(all, isSample = (_, index) => index === 0) {
  const sample = all.filter(isSample);
  assert.notEqual(sample.length, 0, "a sweep must run at least one case on every commit");
  return IS_WEEKLY ? all : sample;
}
