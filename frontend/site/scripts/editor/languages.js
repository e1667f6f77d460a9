// Colors a model and a script by their words alone. The errors come from the page's own parser.

import { StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { typescript } from "@codemirror/legacy-modes/mode/javascript";
import { classHighlighter } from "@lezer/highlight";

export const highlighting = syntaxHighlighting(classHighlighter);

export const modelLanguage = StreamLanguage.define(typescript);

const INDENT = 2;

/**
 * Between the lines `model` and `end model`, `model` has the state of the TypeScript tokenizer.
 * @type {import("@codemirror/language").StreamParser<{ model: object | null }>}
 */
const script = {
  startState: () => ({ model: null }),
  copyState: ({ model }) => ({ model: model && { ...model } }),
  token(stream, state) {
    if (stream.sol() && stream.match(/\s*end model\s*$/i)) {
      state.model = null;
      return "keyword";
    }
    if (state.model) return typescript.token(stream, state.model);
    if (stream.sol() && stream.match(/\s*(\[[^\]]*\]\s*)?model\s*(#.*)?$/i)) {
      state.model = typescript.startState?.(INDENT) ?? null;
      return "keyword";
    }
    if (stream.match(/#.*/)) return "comment";
    if (stream.match(/"[^"]*"?/)) return "string";
    if (stream.sol() && stream.match(/\s*(->|expect\b|rule\b)/i)) return "typeName";
    // An indented line has no keyword.
    if (stream.sol() && stream.match(/[a-z]+\b/)) return "keyword";
    stream.match(/[^#"]+/);
    return null;
  },
  languageData: { commentTokens: { line: "#" } },
};

export const scriptLanguage = StreamLanguage.define(script);
