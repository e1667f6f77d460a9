// Keeps docs/security.md from citing a test that was renamed or removed.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const PAGE = new URL("../../docs/security.md", import.meta.url);

test("every protection on the security page names a test that exists", () => {
  const rows = readFileSync(PAGE, "utf8").match(/^\| (?!Protection \|).*/gm);
  for (const row of rows) {
    const [, title, path] = /\| \[(.+)\]\((.+)\) \|$/.exec(row) ?? assert.fail(`no test in: ${row}`);
    const source = readFileSync(new URL(path, PAGE), "utf8");
    const declaration = path.endsWith(".rs") ? `fn ${title}(` : `"${title}",`;
    assert.ok(source.includes(declaration), `${path} has no test "${title}"`);
  }
});
