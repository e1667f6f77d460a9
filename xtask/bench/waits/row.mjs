// What every row of the table of waits has in common.

import { readFileSync } from "node:fs";

/**
 * @typedef {object} Context
 * @property {string} url The server.
 * @property {string} cli The folder of the assembled package.
 * @property {(n: number) => number} random A whole number below `n`, from the run's seed.
 */

/** @typedef {{ size: number, ms: number, mb?: number }} Sample */

/**
 * @typedef {object} Row
 * @property {string} name It ends with the unit of the input.
 * @property {number[]} sizes
 * @property {(size: number, context: Context) => Promise<{ size?: number, ms: number, mb?: number }>} measure
 *   Can replace the size with one that only the run has found, such as a number of states.
 */

/** A row that takes longer has failed. */
export const TIMEOUT_MS = 120_000;

/**
 * A linear congruential generator.
 * @param {number} seed
 * @returns {Context["random"]}
 */
export function generator(seed) {
  let state = seed;
  return (n) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
}

/**
 * @param {() => Promise<unknown>} work
 * @returns {Promise<number>} How long it took, in ms.
 */
export async function time(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/**
 * A running process's peak resident memory, in MB.
 * @param {number} pid
 */
export function peakMb(pid) {
  return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) * 1.024e-3;
}
