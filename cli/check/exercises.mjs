// The catalog of exercises, and the files in a learner's folder.

import { join } from "node:path";

import { absoluteLauncher, serveCommand } from "../launcher.mjs";
import { NPM } from "../shell.mjs";
import { EXAMPLE, EXERCISES } from "./paths.mjs";
import { EncodingError, readText } from "../text.mjs";

/** @typedef {{ name: string, title: string, summary: string, class: string }} Exercise */

const MANIFEST = "fencepost.json";
export const ENTRY = "src/index.ts";

const read = (/** @type {string} */ path, folder = EXERCISES) => readText(join(folder, path));
const json = (/** @type {object} */ value) => `${JSON.stringify(value, null, 2)}\n`;

/** @type {Exercise[]} */
export const exercises = JSON.parse(read("exercises.json"));

/** @param {string} name */
export function findExercise(name) {
  const exercise = exercises.find((candidate) => candidate.name === name);
  if (exercise) return exercise;
  throw new Error(`Unknown exercise "${name}". Use one of: ${exercises.map((known) => known.name).join(", ")}.`);
}

/** @param {string} folder */
export function exerciseIn(folder) {
  let name;
  try {
    name = JSON.parse(read(MANIFEST, folder)).exercise;
  } catch (cause) {
    if (cause instanceof EncodingError) throw cause;
    const { code, message } = /** @type {NodeJS.ErrnoException} */ (cause);
    const problem =
      code === "ENOENT" || code === "ENOTDIR"
        ? `"${folder}" has no ${MANIFEST}. Use a folder that the \`exercise\` command created.`
        : `Cannot read ${join(folder, MANIFEST)}: ${message}. It must contain JSON such as {"exercise": "renewal"}.`;
    throw new Error(problem, { cause });
  }
  return findExercise(name);
}

/** @param {Exercise} exercise */
export function projectFiles({ name, title, class: className }) {
  const { typescript, "@cloudflare/workers-types": types } = JSON.parse(read("package.json", EXAMPLE)).devDependencies;
  const readme = `# ${title}

${read(`${name}/task.md`)}
Run the checker in this folder, then edit \`${ENTRY}\`. The checker runs again each time you save.

\`\`\`sh
${absoluteLauncher()} check --watch
\`\`\`

For types in your editor, run \`${NPM} install\`. If you get stuck, read [the hints](HINTS.md). The solution is at \`/exercises/${name}\` on any Fencepost site. To start one, run \`${serveCommand()}\`.

## Contract

${read(`contracts/${className}.md`)}
## Environment

${read("environment.md")}`;
  return {
    [ENTRY]: read(`${name}/starter.ts`),
    [MANIFEST]: json({ exercise: name }),
    "README.md": readme,
    "HINTS.md": `# Hints\n\n${read(`${name}/hints.md`)}`,
    "package.json": json({
      private: true,
      type: "module",
      devDependencies: { "@cloudflare/workers-types": types, typescript },
    }),
    "tsconfig.json": read("tsconfig.json", EXAMPLE),
    ".gitignore": ".fencepost\nnode_modules\n",
  };
}
