// Times what users wait for, on a usual input and on one about ten times larger.
//
//   node xtask/bench/waits.mjs --url URL --package FOLDER [--seed N] [--row TEXT]
//
// The server must have no hourly limit, and CHROMIUM names the browser. `cargo xtask bench` sets both.
// Prints a Markdown table. Linux only, because memory is read from /proc.

import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";

import { API_ROWS } from "./waits/api.mjs";
import { CLI_ROWS } from "./waits/cli.mjs";
import { EDITOR_ROWS } from "./waits/editor.mjs";
import { PAGE_ROWS } from "./waits/pages.mjs";
import { generator } from "./waits/row.mjs";

/** @typedef {import("./waits/row.mjs").Sample} Sample */

const ROWS = [...EDITOR_ROWS, ...PAGE_ROWS, ...API_ROWS, ...CLI_ROWS];

const text = /** @type {const} */ ({ type: "string", default: "" });
const { values } = parseArgs({ options: { url: text, package: text, seed: text, row: text } });
const seed = values.seed === "" ? randomInt(1e6) : Number(values.seed);

/** @param {number} number */
const whole = (number) => Math.round(number).toLocaleString("en-US");

/**
 * @param {Sample[]} samples
 * @param {(sample: Sample) => string} format
 */
const both = (samples, format) => samples.map(format).join(" → ");

/**
 * The cells after a row's name. Growth is the ratio of the times, divided by that of the sizes.
 * @param {Sample[]} samples
 */
function cells(samples) {
  const [usual, large] = samples;
  return [
    both(samples, ({ size }) => whole(size)),
    both(samples, ({ ms }) => whole(ms)),
    usual.mb === undefined ? "" : both(samples, ({ mb }) => whole(mb ?? 0)),
    large ? (large.ms / usual.ms / (large.size / usual.size)).toFixed(2) : "",
  ];
}

console.log(`\nSeed ${seed}\n\n| Wait | Input | Time, ms | Peak memory, MB | Growth |\n|---|---|---|---|---|`);
for (const row of ROWS.filter(({ name }) => name.includes(values.row))) {
  try {
    const samples = [];
    for (const size of row.sizes) {
      const context = { url: values.url, cli: values.package, random: generator(seed) };
      samples.push({ size, ...(await row.measure(size, context)) });
    }
    console.log(`| ${[row.name, ...cells(samples)].join(" | ")} |`);
  } catch (error) {
    console.log(`| ${row.name} | Failed: ${String(error).split("\n")[0]} | | | |`);
    process.exitCode = 1;
  }
}
