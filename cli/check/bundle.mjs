// Compiles the learner's TypeScript into the module that `runtime/modules.d.ts` describes.

import { existsSync } from "node:fs";
import { builtinModules, SourceMap } from "node:module";
import { basename, resolve } from "node:path";

import { build, formatMessages, stop } from "esbuild";

import { EncodingError, readText } from "../text.mjs";

/** @import { BuildFailure, Plugin } from "esbuild" */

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
 * Makes each `catch` block report its exception first. This works on lines, because esbuild formats
 * its output and, without template literals, no string spans two lines.
 *
 * @param {string} script
 */
function reportCaught(script) {
  return script.replaceAll(/^( *\} catch) (?:\((.+)\) )?\{$/gm, (_, start, binding = "__error") =>
    /^[\w$]+$/.test(binding)
      ? `${start} (${binding}) { __onCaught(${binding});`
      : `${start} (__error) { __onCaught(__error); let ${binding} = __error;`,
  );
}

/** @type {Plugin} */
const DECODE = {
  name: "decode",
  setup(builder) {
    const filter = /\.([cm]?[jt]sx?|json|sql|txt)$/;
    builder.onLoad({ filter, namespace: "file" }, ({ path }) => ({ contents: readText(path), loader: "default" }));
  },
};

/** @param {string} entry */
async function compile(entry) {
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    // Unlike an ES module, a function can be evaluated again, so a crash also clears module-level state.
    format: "cjs",
    // These four follow Wrangler.
    target: "es2024",
    conditions: ["workerd", "worker", "browser"],
    keepNames: true,
    loader: { ".sql": "text", ".txt": "text" },
    supported: { "dynamic-import": false, "template-literal": false, using: true },
    // `runtime/imports.mjs` provides these, or names the one that it cannot.
    external: ["cloudflare:*", "node:*", ...builtinModules],
    plugins: [DECODE],
    sourcemap: "external",
    outfile: "learner.js",
    write: false,
    logLevel: "silent",
  });
  return outputFiles;
}

/**
 * @param {string} entry
 * @param {string} className
 * @returns {Promise<Program>}
 */
export async function bundle(entry, className) {
  if (!existsSync(entry)) throw new Error(`${entry} does not exist. Create it, and export the class ${className}.`);
  try {
    const [sourceMap, script] = await compile(resolve(entry));
    const map = new SourceMap(JSON.parse(sourceMap.text));
    const code = `export const className = ${JSON.stringify(className)};
export function load(module, require, __onCaught) {
${reportCaught(script.text)}
}`;
    return { code, locate: (text) => locate(map, text) };
  } catch (cause) {
    const [first] = /** @type {BuildFailure} */ (cause).errors ?? [];
    if (!first) throw cause;
    if (first.detail instanceof EncodingError) throw first.detail;
    // esbuild reads `package.json` and `tsconfig.json` without plugins, and reports UTF-16 as a syntax error.
    if (first.location?.file.endsWith(".json")) readText(first.location.file);
    // The notes suggest esbuild options, which the learner cannot set.
    const [message] = await formatMessages([{ ...first, notes: [] }], { kind: "error" });
    throw new Error(`Cannot compile your code.\n\n${message.trimEnd()}`, { cause });
  } finally {
    await stop();
  }
}
