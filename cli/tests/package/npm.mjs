// Runs the commands that the CLI prints, in a shell and through npm.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, mkdtempSync, renameSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after } from "node:test";

import { deletePath } from "../../files.mjs";
import { IS_WINDOWS } from "./support.mjs";

/** PowerShell gets the policy that it has on a new computer. It exits with 1 for every failure. */
export const SHELL = IS_WINDOWS
  ? ["powershell", "-NoProfile", "-ExecutionPolicy", "Restricted", "-Command"]
  : ["sh", "-c"];

/** Node 26 ships with npm 11. */
export const OLDEST_NPM = "npm@11.12.1";
export const NEWEST_NPM = "npm@12.2.3";

export const NPM = {
  npm_config_audit: "false",
  npm_config_update_notifier: "false",
  // Answers npx's question before it installs a package.
  npm_config_yes: "true",
  // Empty at first, and shared so that the dependencies are downloaded once.
  npm_config_cache: mkdtempSync(join(tmpdir(), "fencepost é-npm-")),
};
after(() => deletePath(NPM.npm_config_cache));

/** npx installs each package in its own subfolder. */
const INSTALLS = join(NPM.npm_config_cache, "_npx");

/** Installs packages such as `OLDEST_NPM`, and returns an environment that runs their programs. */
export function withTools(...packages) {
  const folder = mkdtempSync(join(NPM.npm_config_cache, "tools-"));
  execFileSync("npm", ["install", "--silent", "--prefix", folder, ...packages], { env: { ...process.env, ...NPM } });
  return { ...NPM, PATH: join(folder, "node_modules/.bin") + delimiter + process.env.PATH };
}

/**
 * Links the dependencies of an earlier installation into npx's folder for `spec`, which saves unpacking 300 MB again.
 * npx still downloads and installs the package itself.
 */
export function reuseDependencies(spec) {
  const folder = join(INSTALLS, createHash("sha512").update(spec).digest("hex").slice(0, 16));
  const [earlier] = globSync(join(INSTALLS, "*/node_modules"));
  if (IS_WINDOWS || !earlier || existsSync(folder)) return;
  mkdirSync(folder);
  execFileSync("cp", ["-al", earlier, folder]);
  for (const name of ["fencepost", ".bin/fencepost", ".package-lock.json"]) {
    deletePath(join(folder, "node_modules", name));
  }
}

/** Moves a project's `node_modules` to where `reuseDependencies` finds it. */
export function keepDependencies(project) {
  mkdirSync(join(INSTALLS, "kept"), { recursive: true });
  renameSync(join(project, "node_modules"), join(INSTALLS, "kept/node_modules"));
}

/** Makes a folder a Git repository, with its files on the branch `release`. */
export function commitRelease(folder) {
  const git = (...args) => execFileSync("git", ["-C", folder, "-c", "user.name=t", "-c", "user.email=t@t", ...args]);
  git("init", "--quiet", "--initial-branch=release");
  git("add", "--all", "--force");
  git("commit", "--quiet", "--message=release");
}
