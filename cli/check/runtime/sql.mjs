// Runs SQL on virtual time. workerd has no way to set SQLite's clock, so statements that read it are rewritten.

import { clock } from "./clock.mjs";
import { ClockRewriter, MAY_READ_CLOCK } from "./sql-clocks.mjs";
import { supplyDefaults } from "./sql-defaults.mjs";
import { created, parse, print, splitStatements } from "./sql-tokens.mjs";
import { unsupported } from "./unsupported.mjs";

/** @import { Token } from "./sql-tokens.mjs" */
/** @typedef {(query: string, ...bindings: unknown[]) => SqlStorageCursor<any>} Exec */

/** Triggers and views run later, so they read the time from this table. It exists only if one needs it. */
export const CLOCK_TABLE = "__fencepost_clock";

// Whether any schema so far has had these. Most classes have neither, and skip the work.
let hasClockDefaults = false;
let hasClockTable = false;

const timestamp = () => `'${new Date(clock.now).toISOString()}'`;

/** @param {Exec} exec */
function createClockTable(exec) {
  // WITHOUT ROWID leaves last_insert_rowid() unchanged.
  exec(`CREATE TABLE IF NOT EXISTS ${CLOCK_TABLE} (now TEXT PRIMARY KEY) WITHOUT ROWID`);
  exec(`INSERT INTO ${CLOCK_TABLE} SELECT ${timestamp()} WHERE NOT EXISTS (SELECT * FROM ${CLOCK_TABLE})`);
  hasClockTable = true;
}

/** @param {Exec} exec */
function updateClockTable(exec) {
  if (exec(`PRAGMA table_info(${CLOCK_TABLE})`).toArray().length === 0) return;
  // A needless write would reset changes(), which the learner's next statement may read.
  if (exec(`SELECT * FROM ${CLOCK_TABLE} WHERE now = ${timestamp()}`).toArray().length > 0) return;
  exec(`UPDATE ${CLOCK_TABLE} SET now = ${timestamp()}`);
}

/**
 * SQLite names a column without an alias after its expression, which an edit may have changed.
 *
 * @param {SqlStorageCursor<any>} cursor
 * @param {ClockRewriter["edits"]} edits
 */
function restoreColumnNames(cursor, edits) {
  const restore = (/** @type {string} */ name) =>
    edits.reduce((text, [rewritten, original]) => text.replace(rewritten, () => original), name);
  if (cursor.columnNames.every((name) => restore(name) === name)) return cursor;

  const names = cursor.columnNames.map(restore);
  const toRow = (/** @type {unknown[]} */ values) => Object.fromEntries(names.map((name, i) => [name, values[i]]));
  const rows = Iterator.from(cursor.raw()).map(toRow);
  const one = cursor.one.bind(cursor);
  return Object.defineProperties(cursor, {
    columnNames: { value: names },
    next: { value: () => rows.next() },
    toArray: { value: () => rows.toArray() },
    one: { value: () => Object.fromEntries(Object.entries(one()).map(([name, value]) => [restore(name), value])) },
    [Symbol.iterator]: { value: () => rows },
  });
}

/**
 * Leaves a table's definition as it is. `supplyDefaults` handles its defaults at each `INSERT`.
 *
 * @param {Token[]} statement
 */
function inspectTable(statement) {
  hasClockDefaults ||= MAY_READ_CLOCK.test(print(statement));
  for (const tokens of [statement, ...statement.map(({ children = [] }) => children)]) {
    const checks = tokens.filter((_, index) => tokens[index - 1]?.word === "check");
    if (new ClockRewriter(structuredClone(checks), "").edits.length > 0) {
      unsupported("reading the clock in a CHECK constraint");
    }
  }
}

/**
 * @param {Exec} exec
 * @param {Token[]} statement
 * @param {unknown[]} bindings
 */
function execStatement(exec, statement, bindings) {
  const kind = created(statement);
  const hasQuery = statement.some(({ word }) => word === "select");
  if (statement[0].word === "alter" || kind === "index" || (kind === "table" && !hasQuery)) {
    inspectTable(statement);
    return exec(print(statement), ...bindings);
  }

  const isStored = kind === "trigger" || kind === "view";
  const now = isStored ? `SELECT now FROM ${CLOCK_TABLE}` : timestamp();
  const { edits, isIncomplete } = new ClockRewriter(statement, now, bindings);
  if (isIncomplete) unsupported("'now' in SQL outside a date function's arguments", "Pass 'now' to the function.");
  if (hasClockDefaults) supplyDefaults(statement, now, (table) => exec(`PRAGMA table_info(${table})`).toArray());

  const query = print(statement);
  if (isStored && query.includes(CLOCK_TABLE)) createClockTable(exec);
  if (hasClockTable) updateClockTable(exec);
  return restoreColumnNames(exec(query, ...bindings), edits);
}

/**
 * @param {Exec} exec workerd's own `sql.exec`
 * @param {string} query
 * @param {unknown[]} bindings
 */
export function execOnVirtualTime(exec, query, bindings) {
  const mayReadClock = hasClockDefaults || hasClockTable || MAY_READ_CLOCK.test(query);
  const statements = mayReadClock ? splitStatements(parse(String(query))) : [];
  const last = statements.pop();
  if (!last) return exec(query, ...bindings);
  // One at a time, because rewriting a statement can depend on a table that an earlier one creates.
  for (const statement of statements) execStatement(exec, statement, []).toArray();
  return execStatement(exec, last, bindings);
}
