// Compiles the learner's TypeScript into the module that `runtime/modules.d.ts` describes.

import { existsSync } from "node:fs";
import { SourceMap } from "node:module";
import { basename, resolve } from "node:path";

import { build, formatMessages, stop } from "esbuild";

/**
 * @typedef {object} Program
 * @property {string} code
 * @property {(text: string) => string} locate replaces positions in `code` with source files and lines
 */

/** How many lines of the module come before the learner's code. */
const HEADER_LINES = 2;

/**
 * @param {SourceMap} map
 * @param {string} text
 */
function locate(map, text) {
  return text.replaceAll(/ \(learner\.js:(\d+):(\d+)\)/g, (_, line, column) => {
    const origin = map.findOrigin(Number(line) - HEADER_LINES, Number(column));
    return "fileName" in origin ? ` (${basename(origin.fileName)}:${origin.lineNumber})` : "";
  });
}

/**
 * @param {string} entry
 * @param {string} className
 * @returns {Promise<Program>}
 */
export async function bundle(entry, className) {
  if (!existsSync(entry)) throw new Error(`${entry} does not exist. Create it, and export the class ${className}.`);
  try {
    const { outputFiles } = await build({
      entryPoints: [resolve(entry)],
      bundle: true,
      // Unlike an ES module, a function can be evaluated again, so a crash also clears module-level state.
      format: "cjs",
      target: "es2024",
      external: ["cloudflare:workers", "cloudflare:durable-objects", "node:crypto"],
      sourcemap: "external",
      outfile: "learner.js",
      write: false,
      logLevel: "silent",
    });
    const [sourceMap, script] = outputFiles;
    const map = new SourceMap(JSON.parse(sourceMap.text));
    const code = `export const className = ${JSON.stringify(className)};
export function load(module, require) {
${script.text}
}`;
    return { code, locate: (text) => locate(map, text) };
  } catch (cause) {
    const [first] = /** @type {import("esbuild").BuildFailure} */ (cause).errors ?? [];
    if (!first) throw cause;
    // The notes suggest esbuild options, which the learner cannot set.
    const [message] = await formatMessages([{ ...first, notes: [] }], { kind: "error" });
    throw new Error(`Cannot compile your code.\n\n${message.trimEnd()}`, { cause });
  } finally {
    await stop();
  }
}
