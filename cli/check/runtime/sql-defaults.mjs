// Gives virtual time to column defaults. A default must be a constant expression, so it cannot be
// rewritten. Instead, each `INSERT` supplies the columns whose default reads the clock.

import { ClockRewriter } from "./sql-clocks.mjs";
import { flatten, identifier, parse, print } from "./sql-tokens.mjs";

/** @import { Token } from "./sql-tokens.mjs" */

/**
 * Adds items to the end of a list in parentheses.
 *
 * @param {Token} list
 * @param {string} items
 */
function append({ children = [] }, items) {
  const close = children.at(-1);
  if (close) close.text = `, ${items})`;
}

/**
 * @param {Token[]} tokens an `INSERT` from its `VALUES` or `SELECT` onward
 * @param {string} values
 */
function appendToRows(tokens, values) {
  const end = tokens.findIndex(
    ({ word }, index) => [";", "returning"].includes(word) || (word === "on" && tokens[index + 1]?.word === "conflict"),
  );
  const source = tokens.slice(0, end < 0 ? undefined : end);
  if (source.every(({ word }) => ["values", "(", ",", ""].includes(word))) {
    for (const row of source) append(row, values);
    return;
  }
  source[0].space += `SELECT *, ${values} FROM (`;
  // The newline ends any comment. Without a WHERE clause, SQLite would read ON CONFLICT as part of a join.
  const [last] = flatten(source).slice(-1);
  last.text += "\n) WHERE true ";
}

/**
 * Edits a statement in place. A trigger can contain several `INSERT`s.
 *
 * @param {Token[]} statement
 * @param {string} now an SQL expression for virtual time
 * @param {(table: string) => Record<string, SqlStorageValue>[]} tableInfo
 */
export function supplyDefaults(statement, now, tableInfo) {
  const word = (/** @type {number} */ index) => statement[index]?.word;
  for (const into of statement.keys()) {
    if (word(into) !== "into") continue;
    const table = word(into + 2) === "." ? into + 3 : into + 1;
    const list = word(table + 1) === "as" ? table + 3 : table + 1;
    const given = word(list) === "default" ? [] : statement[list]?.children?.map(identifier);
    if (!given) continue;

    const missing = tableInfo(statement[table].text).flatMap(({ name, dflt_value: fallback }) => {
      const value = parse(String(fallback));
      if (given.includes(String(name).toLowerCase()) || new ClockRewriter(value, now).edits.length === 0) return [];
      return [{ column: `"${String(name).replaceAll('"', '""')}"`, value: print(value) }];
    });
    if (missing.length === 0) continue;

    const columns = missing.map(({ column }) => column).join(", ");
    const values = missing.map(({ value }) => value).join(", ");
    if (word(list) === "default") {
      statement[list].text = `(${columns})`;
      statement[list + 1].text = `VALUES (${values})`;
    } else {
      append(statement[list], columns);
      appendToRows(statement.slice(list + 1), values);
    }
  }
}
