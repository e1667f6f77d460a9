// Locates the files that packaging adds. The tests also run these commands from the source tree.

import { existsSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "..");
const isPackaged = existsSync(join(root, "package.json"));

export const EXERCISES = join(root, isPackaged ? "exercises" : "../lessons/exercises");
export const EXAMPLE = join(root, isPackaged ? "examples" : "../lessons/examples", "typescript");
export const CHECKER = join(root, isPackaged ? "checker" : "../.fencepost/checker", "checker.wasm");
