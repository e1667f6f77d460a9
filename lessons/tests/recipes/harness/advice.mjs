// Ties a test to the advice that it backs, so that an edit can't drop a condition while the test keeps passing.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { extname, join } from "node:path";

import { ROOT } from "./files.mjs";

/** Retired questions and presenter notes aren't shown to the learner. */
const HIDDEN_SECTION = /^#{2,3} (?:retired|notes)\b.*\n(?:(?!#{2,3} ).*\n)*/gm;

const prose = (markdown) =>
  markdown
    .replace(HIDDEN_SECTION, "")
    .replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
    .replace(/\*+|\b_|_\b/g, "")
    .replace(/^ *(?:- |\d\. )?/gm, "");

const comments = (code) =>
  (code.match(/(?:^ *(?:\/\/|--) .*\n)+/gm) ?? [])
    .map((comment) => comment.replace(/\s*^ *(?:\/\/|--) (?:- )? */gm, " ").trim())
    .join("\n");

const READERS = { ".md": prose, ".mjs": comments, ".sql": comments };

/** Counts only whole sentences and table rows, so that a clause added at either end is a change too. */
function countSentence(text, sentence) {
  const end = /[.?]$/.test(sentence) ? "(?= |$)" : "$";
  return text.match(new RegExp(`(?<=^|[.?] )${RegExp.escape(sentence)}${end}`, "gm"))?.length ?? 0;
}

/**
 * Asserts that the learner reads each of these sentences, exactly once, in `file`: a path inside `lessons`. Quote them
 * without links and emphasis, and a right answer with its `[x]`.
 */
export function assertSays(file, ...sentences) {
  assertTextSays(file, readFileSync(join(ROOT, "lessons", file), "utf8"), sentences);
}

/** The same for a text that is already loaded. */
export function assertTextSays(file, source, sentences) {
  const text = READERS[extname(file)](source);
  for (const sentence of sentences) {
    const count = countSentence(text, sentence);
    assert.ok(
      count > 0,
      `lessons/${file} no longer says:\n\n  ${sentence}\n\n` +
        "This test backs that advice. If you reworded it, check that it keeps every condition that the test needs, " +
        "and update the quote. If you removed the advice on purpose, remove the test too.",
    );
    assert.ok(count === 1, `lessons/${file} says this ${count} times, so quote the next sentence with it: ${sentence}`);
  }
}
