// Rewrites the places where an SQL statement reads SQLite's clock.

import { flatten, identifier, splitList } from "./sql-tokens.mjs";

/** @import { Token } from "./sql-tokens.mjs" */

/** Each date function, and the index of its time argument. A missing time argument means now. */
const FUNCTIONS = new Map(
  Object.entries({ date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, timediff: 0, strftime: 1 }),
);
const KEYWORDS = new Map(Object.entries({ current_date: "date", current_time: "time", current_timestamp: "datetime" }));

/** Matches all SQL that reads the clock itself, and little else. */
export const MAY_READ_CLOCK = new RegExp(
  `\\b(?:(?:${[...FUNCTIONS.keys()].join("|")})\\W?\\s*[(/-]|${[...KEYWORDS.keys()].join("|")})`,
  "i",
);

/**
 * The literals and parameters whose value is 'now'.
 *
 * @param {Token[]} statement
 * @param {unknown[]} bindings
 */
function findNowValues(statement, bindings) {
  /** @type {Map<string, number>} */
  const named = new Map();
  let count = 0;
  return flatten(statement).filter(({ text, word }) => {
    if (!/^[?:@$]/.test(text)) return word === "'now'";
    const number = Number(text.slice(1)) || named.get(text) || count + 1;
    if (text !== "?") named.set(text, number);
    count = Math.max(count, number);
    const value = bindings[number - 1];
    return typeof value === "string" && value.toLowerCase() === "now";
  });
}

/**
 * Whether a word such as `current_time` is the name of a column here.
 *
 * @param {Token[]} tokens
 * @param {number} index
 */
function isColumnName(tokens, index) {
  const before = tokens[index - 1]?.word;
  const isAssigned = ["set", ","].includes(before) && tokens[index + 1]?.word === "=";
  // A "(" token is a whole group, so a word after it is an alias.
  return isAssigned || ["as", ".", "("].includes(before);
}

export class ClockRewriter {
  /** @type {[rewritten: string, original: string][]} */
  edits = [];
  #now;
  #nowValues;
  #hasDateFunction = false;

  /**
   * Edits a statement or an expression in place.
   *
   * @param {Token[]} tokens
   * @param {string} now an SQL expression for virtual time
   * @param {unknown[]} bindings
   */
  constructor(tokens, now, bindings = []) {
    this.#now = now;
    this.#nowValues = new Set(findNowValues(tokens, bindings));
    this.#rewrite(tokens);
  }

  /** Whether 'now' could reach a date function indirectly, such as through a subquery. */
  get isIncomplete() {
    return this.#hasDateFunction && this.#nowValues.size > 0;
  }

  /** @param {Token[]} tokens */
  #rewrite(tokens) {
    for (const [index, token] of tokens.entries()) {
      const equivalent = KEYWORDS.get(token.word);
      if (equivalent && !isColumnName(tokens, index)) this.#edit(token, (now) => `${equivalent}(${now})`);
      const isColumnList = tokens[index - 2]?.word === "into";
      if (!token.children || isColumnList) continue;
      this.#rewrite(token.children);
      const timeIndex = index > 0 ? FUNCTIONS.get(identifier(tokens[index - 1])) : undefined;
      if (timeIndex !== undefined) this.#rewriteCall(token.children, timeIndex);
    }
  }

  /**
   * @param {Token[]} children
   * @param {number} timeIndex
   */
  #rewriteCall(children, timeIndex) {
    this.#hasDateFunction = true;
    const args = children.length > 1 ? splitList(children) : [];
    const close = children.at(-1);
    if (close && args.length === timeIndex) this.#edit(close, (now) => `${timeIndex > 0 ? ", " : ""}${now})`);

    for (const [index, [first, ...rest]] of args.entries()) {
      if (index < timeIndex || rest.length !== 1) continue;
      if (first.word === '"now"') this.#edit(first, (now) => now);
      if (index === timeIndex && /^'subsec(ond)?'$/.test(first.word)) this.#edit(first, (now) => `${now}, 'subsec'`);
    }
    for (const token of flatten(children)) {
      // A parameter stays in the text, so that the others keep their numbers.
      if (this.#nowValues.delete(token)) this.#edit(token, (now) => `iif(${token.text} IS NULL, NULL, ${now})`);
    }
  }

  /**
   * @param {Token} token
   * @param {(now: string) => string} replace
   */
  #edit(token, replace) {
    // The comment makes each edit unique, so that it can be undone in a column's name.
    const text = replace(`(${this.#now}/*${this.edits.length}*/)`);
    this.edits.push([text, token.text]);
    token.text = text;
  }
}
