// Splits SQL into statements and tokens, without losing any of its text.

/**
 * @typedef {object} Token
 * @property {string} space the whitespace and comments before it
 * @property {string} text
 * @property {string} word `text` as first parsed, in lowercase
 * @property {Token[]} [children] if it is "(", everything up to and including the matching ")"
 */

const SPACE = /(?:\s|--.*|\/\*[^]*?(?:\*\/|$))*/;
const QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]/;
const WORD = /\?\d*|[:@]?[\w$\u0080-\uffff]+/;
const TOKEN = new RegExp(`(${SPACE.source})(${QUOTED.source}|${WORD.source}|[^]|$)`, "g");

/**
 * @param {string} sql
 * @returns {Token[]}
 */
export function parse(sql) {
  /** @type {Token[][]} */
  const open = [[]];
  for (const [, space, text] of sql.matchAll(TOKEN)) {
    if (text === "" && space.trim() === "") break;
    /** @type {Token} */
    const token = { space, text, word: text.toLowerCase() };
    open[open.length - 1].push(token);
    if (text === "(") open.push((token.children = []));
    if (text === ")" && open.length > 1) open.pop();
  }
  return open[0];
}

/**
 * @param {Token[]} tokens
 * @returns {string}
 */
export const print = (tokens) =>
  tokens.map(({ space, text, children = [] }) => space + text + print(children)).join("");

/**
 * Lists nested tokens too, in the order of the text.
 *
 * @param {Token[]} tokens
 * @returns {Token[]}
 */
export const flatten = (tokens) => tokens.flatMap((token) => [token, ...flatten(token.children ?? [])]);

/**
 * What a `CREATE` statement creates, such as "trigger".
 *
 * @param {Token[]} statement
 */
export function created(statement) {
  if (statement[0]?.word !== "create") return undefined;
  return statement.find(({ word }) => ["index", "table", "trigger", "view"].includes(word))?.word;
}

/** @param {Token[]} tokens */
export function splitStatements(tokens) {
  /** @type {Token[][]} */
  const statements = [[]];
  for (const token of tokens) {
    const statement = statements[statements.length - 1];
    const hasEnded = statement.at(-1)?.word === "end" && statement.at(-2)?.word === ";";
    if (token.word === ";" && (hasEnded || created(statement) !== "trigger")) statements.push([]);
    else statement.push(token);
  }
  return statements.filter((statement) => statement.length > 0);
}

/**
 * Splits the inside of parentheses at its commas. Each item ends with its "," or ")".
 *
 * @param {Token[]} children
 */
export function splitList(children) {
  /** @type {Token[][]} */
  const items = [[]];
  for (const token of children) {
    items[items.length - 1].push(token);
    if (token.word === ",") items.push([]);
  }
  return items;
}

/**
 * An identifier without its quotes, in lowercase.
 *
 * @param {Token} token
 */
export const identifier = ({ word }) => (/^["'`[]/.test(word) ? word.slice(1, -1) : word);
