// Runs each probe in a plain Durable Object and in the checker's runtime. The results must be equal,
// unless the checker stops without a verdict and names the feature.

import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import { convertV4MiniflareOptions, Miniflare } from "miniflare";

import { bundle } from "../check/bundle.mjs";
import { COMPATIBILITY_DATE } from "../check/workerd.mjs";

const CLI = join(import.meta.dirname, "..");
const PROBES = globSync("tests/conformance/probes/*.mjs", { cwd: CLI });

/** Starts a Worker, and returns a function that sends it a request. The first module is the entry point. */
function startWorker(paths, durableObjects, generated = []) {
  const modules = [...paths.map((path) => ({ path })), ...generated];
  const runtime = new Miniflare(
    convertV4MiniflareOptions({
      name: "conformance",
      compatibilityDate: COMPATIBILITY_DATE,
      modulesRoot: CLI,
      modules: modules.map((module) => ({ ...module, type: "ESModule", path: join(CLI, module.path) })),
      durableObjects,
      cf: false,
      handleStructuredLogs() {},
    }),
  );
  after(() => runtime.dispose());
  return async (request) => {
    const response = await runtime.dispatchFetch("http://localhost/", {
      method: "POST",
      body: JSON.stringify(request),
    });
    const text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text);
  };
}

const durable = (className) => ({ className, useSQLite: true });
const plain = startWorker(["tests/conformance/plain.mjs", "tests/conformance/subject.mjs", ...PROBES], {
  SUBJECT: durable("Subject"),
  ACCOUNT: durable("Account"),
});
const program = await bundle(join(CLI, "tests/conformance/subject.mjs"), "Subject");
const checked = startWorker(
  ["tests/conformance/checked.mjs", ...globSync("check/runtime/*.mjs", { cwd: CLI })],
  { HOST: durable("Host") },
  [{ path: "check/runtime/learner.js", contents: program.code }],
);

const { supported, unsupported, caught, members } = await plain(null);

for (const name of supported) {
  test(`the checker matches workerd: ${name}`, async () => {
    const [expected, actual, replayed] = await Promise.all([
      plain({ name }),
      checked({ name }).then(async (first) => [first, await checked({ name, isRecorded: true })]),
    ]).then((results) => results.flat());
    // A probe with a mistake in it could fail in the same way on both sides.
    assert.ok(name.startsWith("throws") === "threw" in expected, JSON.stringify(expected));
    for (const { response } of [actual, replayed]) {
      const threw = response?.threw?.replace(/ \(learner\.js.*\)$/, "");
      assert.deepEqual(threw ? { threw } : response, expected);
    }
  });
}

for (const name of unsupported) {
  test(`the checker stops and names ${name}, even if the class catches the exception and resets itself`, async () => {
    for (const resets of [false, true]) {
      const { response, invalid } = await checked({ name, resets });
      assert.equal(response, undefined);
      assert.ok(invalid.startsWith("The checker does not support ") && invalid.includes(name.split(" | ")[0]), invalid);
    }
  });
}

for (const name of caught) {
  test(`a recorded schedule shows an exception that is caught by ${name}`, async () => {
    const { errors } = await checked({ name, isRecorded: true });
    assert.match(errors.map(program.locate).join(), /^RangeError: hidden \(caught\.mjs:\d+\)$/);
  });
}

test("a lost connection throws a retryable error, which is not shown again as a caught exception", async () => {
  const { response, errors } = await checked({ name: "a lost connection", isRecorded: true });
  assert.deepEqual([response, errors], [{ returned: { retryable: true } }, []]);
});

test("global variables do not survive a restart", async () => {
  for (let start = 0; start < 2; start++) {
    assert.deepEqual((await checked({ name: "a global counter" })).response, { returned: 1 });
  }
});

test("the probes cover every member of the Durable Objects API", () => {
  const source = PROBES.map((path) => readFileSync(join(CLI, path), "utf8")).join();
  assert.ok(members.length > 60);
  assert.deepEqual(
    members.filter((member) => !new RegExp(`\\.${member}\\b`).test(source)),
    [],
  );
});
