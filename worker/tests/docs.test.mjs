// Runs the curl examples in README.md and docs/ against a test server.
//
// A page's examples run in order in one shell, with $HOST and a new $LAB set. A comment line such as
// `# 200 granted, token 1` asserts the status, the outcome (or an error's reason) and numeric fields
// of the preceding request. A request without such a comment must succeed.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { Lab, serverForTests } from "./support.mjs";

const ROOT = join(import.meta.dirname, "../..");
const LOCAL_URL = /http:\/\/(127\.0\.0\.1|localhost):8787/g;
const holder = serverForTests();
const options = { skip: process.platform === "win32" && "the examples need a POSIX shell", timeout: 300_000 };

// Wraps curl to record each response. PATH holds only basic tools, so a block that also installs or
// deploys something fails instead of doing so.
const PRELUDE = String.raw`
set -euo pipefail
mkdir bin
for tool in cat curl grep sed sleep; do ln -s "$(command -v $tool)" bin/; done
PATH=$PWD/bin
echo 0 > count
curl() {
  local n=$(($(cat count) + 1))
  echo $n > count
  echo "$*" > $n.request
  : > $n.expected
  (exec curl -q --noproxy '*' --max-time 90 -D $n.headers "$@" > $n.body) &
  if [[ "$*" == *'upgrade: websocket'* ]]; then
    until grep -qs ^HTTP $n.headers || ! kill -0 $!; do sleep 0.01; done
    kill $! || true
  else
    wait $!
    cat $n.body
  fi
}
expect() { echo "$1" > $(cat count).expected; }
`;

/** The fenced code blocks that call curl, directly or through the `post` function. */
function curlBlocks(markdown) {
  const blocks = [...markdown.matchAll(/^ *```.*\n([^]*?)^ *```/gm)].map((match) => match[1]);
  return blocks.filter((block) => /\bcurl |^post /m.test(block));
}

function assertResponse({ request, headers, body, expected }) {
  const label = `curl ${request}\n${body.slice(0, 500)}`;
  const status = [...headers.matchAll(/^HTTP\S+ (\d+)/gm)].at(-1)?.[1];
  if (!expected) return assert.match(status, /^2/, label);
  const [result, ...fields] = expected.split(", ");
  const [expectedStatus, ...outcomes] = result.split(/ or | /);
  assert.equal(status, expectedStatus, label);
  if (outcomes.length > 0) {
    const { outcome, reason } = JSON.parse(body);
    assert.ok(outcomes.includes(outcome ?? reason), `expected ${expected}: ${label}`);
  }
  for (const [name, value] of fields.map((field) => field.split(" "))) {
    assert.equal(JSON.parse(body)[name], Number(value), label);
  }
}

/** Runs shell commands, checks each response, and returns the number of requests. */
async function run(commands) {
  assert.doesNotMatch(commands.replace(LOCAL_URL, ""), /\w:\/\//, "use $HOST or http://127.0.0.1:8787");
  const { server } = holder;
  const script = commands.replace(LOCAL_URL, server.url).replace(/^ *# (\d{3}\b[\w ,]*)$/gm, "expect '$1'");
  const env = { PATH: process.env.PATH, HOST: server.url, LAB: (await Lab.create(server)).id };
  const cwd = mkdtempSync(join(tmpdir(), "fencepost-docs-"));
  try {
    writeFileSync(join(cwd, "examples.sh"), `${PRELUDE}exec > /dev/null\n${script}`);
    await promisify(execFile)("bash", ["examples.sh"], { cwd, env });
    const read = (name) => readFileSync(join(cwd, name), "utf8").trim();
    const count = Number(read("count"));
    for (let n = 1; n <= count; n++) {
      const parts = ["request", "headers", "body", "expected"];
      assertResponse(Object.fromEntries(parts.map((part) => [part, read(`${n}.${part}`)])));
    }
    return count;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

const manual = readdirSync(join(ROOT, "docs")).filter((name) => name.endsWith(".md"));
for (const page of ["README.md", ...manual.map((name) => `docs/${name}`)]) {
  const blocks = curlBlocks(readFileSync(join(ROOT, page), "utf8"));
  if (blocks.length === 0 && page !== "docs/http-api.md") continue;
  test(`the curl examples in ${page} give the printed results`, options, async () => {
    assert.ok((await run(blocks.join("\n"))) >= Math.max(blocks.length, 1));
  });
}

test("an example fails on a wrong status, outcome or field", options, async () => {
  const acquire = `curl -s "$HOST/api/labs/$LAB/leases/a/acquire" -d '{"holder":"A","ttl_ms":1000}'`;
  await run(`${acquire}\n# 200 granted, token 1`);
  for (const wrong of ["201", "200 refused", "200 granted, token 2"]) {
    await assert.rejects(run(`${acquire}\n# ${wrong}`), assert.AssertionError);
  }
  await assert.rejects(run('curl -s "$HOST/api/missing"'), assert.AssertionError);
});
