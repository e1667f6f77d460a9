// The built-in modules that the learner's code can import.

import * as workers from "cloudflare:workers";

import { unsupported, unsupportedApi } from "./unsupported.mjs";

/** These do no I/O, and get time and randomness from the globals, so workerd's own versions are safe to use. */
const NATIVE = new Set([
  "cloudflare:durable-objects",
  ...`assert assert/strict async_hooks buffer console constants crypto diagnostics_channel events os path path/posix
      path/win32 perf_hooks process punycode querystring stream stream/consumers stream/promises stream/web
      string_decoder url util util/types zlib`
    .split(/\s+/)
    .map((name) => `node:${name}`),
]);

const getNative = process.getBuiltinModule;

const WORKERS = {
  ...workers,
  ...Object.fromEntries(
    ["abortIsolate", "cache", "exports", "restore", "withEnv", "withEnvAndExports", "withExports"].map((name) => [
      name,
      unsupportedApi(`${name} from cloudflare:workers`),
    ]),
  ),
};

/**
 * Replaces `process.getBuiltinModule`, and returns it for use as the bundle's `require`.
 *
 * @param {object} env
 * @param {{ promises: object }} timers
 * @returns {(specifier: string) => unknown}
 */
export function installModules(env, timers) {
  process.getBuiltinModule = (/** @type {string} */ specifier) => {
    const name = specifier.includes(":") ? specifier : `node:${specifier}`;
    if (name === "cloudflare:workers") return { ...WORKERS, env };
    if (name === "node:timers") return timers;
    if (name === "node:timers/promises") return timers.promises;
    return NATIVE.has(name) ? getNative(name) : unsupported(`the module ${name}`);
  };
  return process.getBuiltinModule;
}
