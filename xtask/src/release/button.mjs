// Turns an assembled package into a tree for the Deploy to Cloudflare button: node button.mjs PACKAGE [REPOSITORY_URL]
// Its requirements: https://developers.cloudflare.com/workers/platform/deploy-buttons/

import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../../..");
/** The default in Cloudflare's build image can be older than the package needs. */
const NODE_VERSION = "26";

const [folder, repository] = process.argv.slice(2);

/** @param {string} name */
const read = (name) => readFileSync(join(folder, name), "utf8");
/** @type {(name: string, text: string) => void} */
const write = (name, text) => writeFileSync(join(folder, name), text);
/** @type {(name: string, value: object) => void} */
const writeJson = (name, value) => write(name, `${JSON.stringify(value, null, 2)}\n`);

const manifest = JSON.parse(read("package.json"));
const { vars, ...config } = JSON.parse(read("config.json"));

rmSync(join(folder, "wrangler.toml"));
writeJson("wrangler.json", {
  ...config,
  // For plain `wrangler deploy`, which does not run the `build` script.
  build: { command: "npm run build" },
  assets: { ...config.assets, directory: "dist" },
  // The button creates the database and fills in its ID. Without the button, Wrangler creates it.
  d1_databases: config.d1_databases.map((/** @type {object} */ database) => ({ ...database, database_id: "" })),
});

// The button's form has a field for each variable in the Wrangler file, so the script sets them instead.
const release = manifest.commit ? `${manifest.version} (${manifest.commit})` : manifest.version;
const flags = Object.entries({ ...vars, FENCEPOST_RELEASE: release }).map(([name, text]) => `--var "${name}:${text}"`);
const description =
  "Visitors need this code to create a lab or a workshop room. " +
  "Use 8 to 128 printable ASCII characters, with no spaces, or every lab is simulated. **Save it**: it cannot be read back.";
writeJson("package.json", {
  ...manifest,
  scripts: { ...manifest.scripts, build: "node site/build.mjs", deploy: `wrangler deploy ${flags.join(" ")}` },
  cloudflare: { bindings: { ACCESS_CODE: { description } } },
});
write(".dev.vars.example", "ACCESS_CODE=\n");
write(".node-version", `${NODE_VERSION}\n`);
write(".gitignore", "/.dev.vars\n/.wrangler\n/dist\n/node_modules\n");

// npm prunes the project's lockfile to the package's dependencies, which keeps the tested versions.
copyFileSync(join(ROOT, "package-lock.json"), join(folder, "package-lock.json"));
const prune = "install --package-lock-only --offline --omit-lockfile-registry-resolved --no-audit --loglevel=error";
execFileSync("npm", prune.split(" "), { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });

if (repository) {
  const section = `## Deploy your own copy

[![Deploy to Cloudflare](https://deploy.workers.cloudflare.com/button)](https://deploy.workers.cloudflare.com/?url=${repository})

The button copies this repository to your GitHub or GitLab account, asks for an access code, and deploys to your Cloudflare account. Then open \`/status\` on the new site, enter the code and run the self-test.

`;
  write(
    "README.md",
    read("README.md").replace(/^(?=## )/m, () => section),
  );
}
