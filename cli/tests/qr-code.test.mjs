import assert from "node:assert/strict";
import { test } from "node:test";
import { stripVTControlCharacters } from "node:util";

import { encode } from "uqr";

import { renderQrCode } from "../qr-code.mjs";

const LINK = "http://192.0.2.7:8787";

test("in a terminal, a QR code sets its own white and black, and has a quiet zone", (t) => {
  const { isTTY } = process.stdout;
  t.after(() => (process.stdout.isTTY = isTTY));
  process.stdout.isTTY = true;
  const lines = renderQrCode(LINK).split("\n");
  for (const line of lines) assert.ok(line.startsWith("\u001b[38;5;231;48;5;16m") && line.endsWith("\u001b[0m"), line);
  // A block has the foreground color, so a module is dark where its half of the cell is empty.
  const isDark = lines
    .map((line) => [...stripVTControlCharacters(line)])
    .flatMap((cells) => ["█▀", "█▄"].map((light) => cells.map((cell) => !light.includes(cell))));
  const { data } = encode(LINK, { border: 4 });
  assert.deepEqual(isDark.slice(0, data.length), data);
});
