// Puts together what `npx` runs and Cloudflare's builders deploy:
// node assemble.mjs BUILD DIST PROGRAMS FOLDER
//
// Invariant: nothing in the folder names a place on this machine.

import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";

import { experimental_readRawConfig as readRawConfig } from "wrangler";

import { recordContents } from "../../../cli/site/archive.mjs";
import { modulesOf, readConfig } from "../../../worker/server.mjs";

const [build, dist, programs, folder] = process.argv.slice(2).map((path) => resolve(path));
const root = resolve(import.meta.dirname, "../../..");
const { version, license, engines, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
cpSync(dist, join(folder, "page"), { recursive: true });
const { modules } = modulesOf(build);
for (const { path } of modules) cpSync(join(build, path), join(folder, "worker", path));
const isForNode = (/** @type {string} */ path) => !/(searcher\.\w+|app\.js|\.xz)$/.test(path);
cpSync(programs, join(folder, "player"), { recursive: true, filter: isForNode });
// The package gets the compiled checker, below, instead of its source.
const unshipped = ["cli/checker", "cli/tests"].map((path) => join(root, path));
cpSync(join(root, "cli"), folder, { recursive: true, filter: (path) => !unshipped.includes(path) && !basename(path).startsWith(".") });
for (const name of ["LICENSE", "LICENSE-APACHE", "LICENSE-MIT"]) cpSync(join(root, name), join(folder, name));
// Skips local secrets and build output, in case a project was run in place.
const isSource = (path) => !/^(\..*|build|node_modules|target)$/.test(basename(path));
for (const name of ["examples", "exercises"]) {
  cpSync(join(root, "lessons", name), join(folder, name), { recursive: true, filter: isSource });
}
cpSync(join(root, "lessons/scenes/models/starter.ts"), join(folder, "model/model.ts"));
cpSync(join(root, "lessons/function/fencepost.d.ts"), join(folder, "model/fencepost.d.ts"));
cpSync(join(root, ".fencepost/checker"), join(folder, "checker"), { recursive: true });

// The program says where it is.
const { rootPath, assets, ...config } = await readConfig({ dist });
const { directory, ...rest } = assets;
// On one's own machine there is no day that could be used up.
const bindings = { ...config.bindings, LAB_REQUESTS_PER_HOUR: "off" };
const options = { name: "fencepost", ...config, bindings, assets: rest, modules, r2Buckets: { FILES: "fencepost" } };
writeFileSync(join(folder, "options.json"), JSON.stringify(options));

const places = { 'main = "build/': 'main = "worker/', 'directory = "../dist"': 'directory = "page"' };
let wrangler = readFileSync(join(root, "worker/wrangler.toml"), "utf8");
for (const [here, there] of Object.entries(places)) {
  assert(wrangler.includes(here), `wrangler.toml has no ${here}`);
  wrangler = wrangler.replace(here, there);
}
writeFileSync(join(folder, "wrangler.toml"), wrangler);
const { rawConfig } = readRawConfig({ config: join(folder, "wrangler.toml") });
writeFileSync(join(folder, "config.json"), JSON.stringify(rawConfig));

// Written by xtask/src/version.rs.
const stamp = /^globalThis\.FENCEPOST_COMMIT = "(.*)";$/m.exec(readFileSync(join(build, "index.js"), "utf8"));

const about = {
  name: "fencepost",
  version,
  commit: stamp?.[1] ?? null,
  description: "An interactive lab for leases, fencing tokens and two-phase commit",
  license,
  type: "module",
  engines,
  bin: { fencepost: "fencepost.mjs" },
  scripts: { start: "node fencepost.mjs", deploy: "wrangler deploy" },
  dependencies: Object.fromEntries(["chokidar", "cross-spawn", "esbuild", "miniflare", "open", "tar-stream", "undici", "uqr", "wrangler"].map((name) => [name, devDependencies[name]])),
};
writeFileSync(join(folder, "package.json"), `${JSON.stringify(about, null, 2)}\n`);
recordContents(folder);
// Wrangler leaves something open.
process.exit(0);
