// Quoting for PowerShell. trial-cli.test.mjs runs the POSIX form in a shell.

import assert from "node:assert/strict";
import { test } from "node:test";

import { quote } from "../shell.mjs";

test("an argument is quoted wherever PowerShell would split or expand it", () => {
  for (const [word, expected] of [
    ["C:\\clients\\count.py", "C:\\clients\\count.py"],
    ["--seed=-7", "--seed=-7"],
    ["-Dlog.level=off", '"-Dlog.level=off"'],
    ["C:\\l'été 1\\", '"C:\\l\'été 1\\\\"'],
    ["C:\\été\\", '"C:\\été\\"'],
    ["C:\\$work\\it's", "'C:\\$work\\it''s'"],
    ['print("a b")', `'print(""a b"")'`],
  ]) {
    assert.equal(quote(word, "win32"), expected);
  }
});
