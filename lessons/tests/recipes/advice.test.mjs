// Which edits to a lesson fail the tests that quote it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertTextSays } from "./harness/advice.mjs";

const ADVICE = "Use one statement, if it locks the row.";
const check = (source, quote = ADVICE) => assertTextSays("lesson.md", source, [quote]);

test("links, emphasis and neighboring sentences don't change a quote", () => {
  assert.doesNotThrow(() => check("- **Why?** Use [one statement](/page), if it _locks_ the row. It is enough.\n"));
});

for (const [edit, source] of Object.entries({
  "a dropped condition": "Use one statement.\n",
  "a clause at the end": "Use one statement, if it locks the row, or checks it.\n",
  "a clause at the start": `Outdated: ${ADVICE}\n`,
  "a move to a retired question": `### retired lock\nWhy?\n\n${ADVICE}\n## debrief\n`,
  "a move to the presenter's notes": `## notes\n${ADVICE}\n`,
})) {
  test(`${edit} fails, with the file, the sentence and the next step`, () => {
    assert.throws(() => check(source), /lesson\.md no longer says:\s+Use one statement, if[^]+update the quote/);
  });
}

test("an answer that is no longer the right one fails", () => {
  assert.throws(() => check("- [ ] 2: Reject.\n", "[x] 2: Reject."), /no longer says/);
});

test("a sentence that appears twice is ambiguous, because an edit to one copy would pass", () => {
  assert.throws(() => check(`${ADVICE}\n## short\n${ADVICE}\n`), /2 times/);
});
