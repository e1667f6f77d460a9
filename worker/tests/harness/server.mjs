// The local runtime behind `cargo xtask smoke --evict` and `--latency`.
//
//   node server.mjs --persist FOLDER [--latency]
//
// With --latency, each Durable Object class runs in its own isolate with a skewed clock, and every
// call is delayed. The delays are assumptions, not measurements of Cloudflare.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

import { Miniflare, convertV4MiniflareOptions } from "miniflare";

import { modulesOf, placesOf, readConfig } from "../../server.mjs";

/** Ranges of one-way delays, and the largest clock offset. */
const DISTANT = { clientMs: [10, 30], hopMs: [10, 50], firstUseMs: [50, 300], skewMs: 50 };
const LOCAL = { clientMs: [0, 0], hopMs: [0, 0], firstUseMs: [0, 0], skewMs: 0 };
const GATEWAY = "gateway";

const { values } = parseArgs({ options: { persist: { type: "string" }, latency: { type: "boolean" } } });
const conditions = values.latency ? DISTANT : LOCAL;
const config = await readConfig({ dist: null });
const classes = Object.values(config.durableObjects).map(({ className }) => className);
const isolateOf = (className) => (values.latency ? className : GATEWAY);
const build = modulesOf(placesOf().build);

const main = [
  'import * as built from "./index.js";',
  'import { wrap } from "./harness.mjs";',
  'export { default } from "./harness.mjs";',
  ...classes.map((name) => `export const ${name} = wrap(built.${name});`),
];
const modules = [
  { type: "ESModule", path: "main.mjs", contents: main.join("\n") },
  { type: "ESModule", path: "harness.mjs", contents: readFileSync(join(import.meta.dirname, "worker.mjs"), "utf8") },
  ...build.modules,
];

function worker(name, index) {
  const durableObjects = Object.entries(config.durableObjects).map(([binding, object]) => {
    const host = isolateOf(object.className);
    return [binding, { ...object, scriptName: host === name ? undefined : host }];
  });
  const skewMs = [0, 1, -1][index % 3] * conditions.skewMs;
  return {
    ...config,
    ...build,
    name,
    modules,
    compatibilityFlags: ["unsafe_module"],
    durableObjects: Object.fromEntries(durableObjects),
    r2Buckets: { FILES: "fencepost" },
    bindings: { ...config.bindings, OPEN_ACCESS: "true", DAILY_BUDGET: "off", CONDITIONS: { ...conditions, skewMs } },
  };
}

const miniflare = new Miniflare(
  convertV4MiniflareOptions({
    host: "127.0.0.1",
    port: 0,
    cf: false,
    resourcePersistencePath: values.persist,
    workers: [...new Set([GATEWAY, ...classes.map(isolateOf)])].map(worker),
    handleStructuredLogs({ message }) {
      if (process.env.FENCEPOST_LOG) console.error(message);
    },
  }),
);
console.log(`listening on ${(await miniflare.ready).origin}`);
