// `fencepost init`: writes a starter model, or a reference Worker as a standalone project.

import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { launcher } from "./launcher.mjs";
import { refuse } from "./refuse.mjs";
import { readFiles, scaffold } from "./scaffold.mjs";
import { NPM, quotePath } from "./shell.mjs";

const PACKAGED = join(import.meta.dirname, "examples");
// `cargo xtask init` runs the CLI from the source tree, because it needs no build.
const EXAMPLES = existsSync(PACKAGED) ? PACKAGED : join(import.meta.dirname, "../lessons/examples");

const LANGUAGES = {
  rust: {
    title: "Rust",
    configs: ["Cargo.toml", "rustfmt.toml"],
    ignored: ["/target"],
    setup: ["rustup target add wasm32-unknown-unknown", "cargo install worker-build@0.10.0 --locked"],
  },
  typescript: { title: "TypeScript", configs: ["tsconfig.json"], ignored: [], setup: [] },
};

/** The part of a README that shows how to run `init`. */
const INIT_STEP = /^Write this project.*?\n```\n\n/ms;

// In the repository, the crate is a workspace member, which cannot have these tables.
const STANDALONE_CRATE = `
[profile.release]
opt-level = "s"
lto = true

# Keeps this crate out of any Cargo workspace in a parent folder.
[workspace]
`;

/** Lets an editor and `tsc` check a model against the declarations beside it. */
const MODEL_TSCONFIG = {
  compilerOptions: { strict: true, noEmit: true, target: "esnext", module: "preserve", types: [] },
};

/** @param {string[]} args the template and the folder */
export function init(args) {
  const [language, folder] = args;
  if (args.length !== 2) refuse("init needs a template and a folder: init model|rust|typescript FOLDER");
  if (language === "model") return initModel(folder);
  if (language !== "rust" && language !== "typescript")
    refuse(`Unknown template "${language}". Use model, rust or typescript.`);
  scaffold(folder, projectFiles(language), [".dev.vars"]);

  const { title, setup } = LANGUAGES[language];
  const commands = [...setup, `${NPM} install`, `${NPM} test`, `${NPM} run dev`]
    .map((command) => `  ${command}\n`)
    .join("");
  console.log(`Created a ${title} Worker in ${resolve(folder)}\n\nIn that folder, run:\n\n${commands}`);
  console.log("README.md shows how to call and deploy it. Your local API token is in .dev.vars.");
}

/** @param {string} folder */
function initModel(folder) {
  /** @param {string} name @param {string} source its path in a checkout's `lessons` */
  const read = (name, source) =>
    readFileSync(
      existsSync(PACKAGED) ? join(import.meta.dirname, "model", name) : join(EXAMPLES, "..", source),
      "utf8",
    );
  scaffold(folder, {
    "model.ts": read("model.ts", "scenes/models/starter.ts"),
    "fencepost.d.ts": read("fencepost.d.ts", "function/fencepost.d.ts"),
    "tsconfig.json": `${JSON.stringify(MODEL_TSCONFIG, null, 2)}\n`,
  });
  const model = join(folder, "model.ts");
  console.log(`Created a model with one bug.

  Edit     ${model}
  Calls    ${join(folder, "fencepost.d.ts")}
  Search   ${launcher()} search ${quotePath(model)} --watch`);
}

/** @param {keyof typeof LANGUAGES} language */
function projectFiles(language) {
  const { configs, ignored } = LANGUAGES[language];
  /** @param {string} name */
  const read = (name) => readFileSync(join(EXAMPLES, language, name), "utf8");
  /** @type {import("./scaffold.mjs").Files} */
  const files = {
    "README.md": read("README.md").replace(INIT_STEP, "").replaceAll("../API.md", "API.md"),
    "API.md": read("../API.md"),
    ...Object.fromEntries(["package.json", "wrangler.toml", ...configs].map((name) => [name, read(name)])),
    ...readFiles(join(EXAMPLES, language, "src"), "src/"),
    ...readFiles(join(EXAMPLES, "tests"), "tests/"),
    // Generated here, because npm leaves .gitignore files out of a package.
    ".gitignore": ["/.dev.vars", "/.wrangler", "/build", "/node_modules", ...ignored, ""].join("\n"),
    ".dev.vars": `API_TOKEN=${randomBytes(32).toString("hex")}\n`,
  };
  if (language === "rust") files["Cargo.toml"] += STANDALONE_CRATE;
  return files;
}
