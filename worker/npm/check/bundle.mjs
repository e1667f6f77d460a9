// Compiles the learner's TypeScript into the module that `runtime/modules.d.ts` describes.

import { existsSync } from "node:fs";
import { resolve } from "node:path";

import { build, formatMessages, stop } from "esbuild";

/**
 * @param {string} entry
 * @param {string} className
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
      external: ["cloudflare:workers"],
      write: false,
      logLevel: "silent",
    });
    return `export const className = ${JSON.stringify(className)};
export function load(module, require) {
${outputFiles[0].text}
}`;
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
