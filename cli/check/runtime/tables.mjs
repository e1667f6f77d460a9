// Reads the learner's storage for the timeline.

import { CLOCK_TABLE } from "./sql.mjs";
import { formatTime } from "./time.mjs";
import { describe } from "./values.mjs";

/** @import { Table } from "../messages.js" */

/** One more than the viewer shows, so that it can tell that a table is longer. */
const MAX_ROWS = 101;
const USER_TABLES = `SELECT name FROM sqlite_master WHERE type = 'table' AND name != '${CLOCK_TABLE}'
  AND name NOT GLOB '_cf_*' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '__miniflare*' ORDER BY name`;

/**
 * Keeps a value's type, so that the viewer can tell 10 from "10". Long values become truncated text.
 *
 * @param {unknown} value
 */
function cell(value) {
  const text = describe(value);
  try {
    return typeof value === "string" ? text : JSON.parse(text);
  } catch {
    return text;
  }
}

/**
 * @param {DurableObjectStorage} storage
 * @param {number | null} alarm in virtual time
 * @returns {Table[]}
 */
export function readTables({ kv, sql }, alarm) {
  const tables = sql
    .exec(USER_TABLES)
    .toArray()
    .map(({ name }) => {
      const cursor = sql.exec(`SELECT * FROM "${String(name).replaceAll('"', '""')}" LIMIT ${MAX_ROWS}`);
      return {
        name: String(name),
        columns: cursor.columnNames,
        rows: Array.from(cursor.raw(), (row) => row.map(cell)),
      };
    });
  const pairs = Array.from(kv.list({ limit: MAX_ROWS }), (pair) => pair.map(cell));
  if (pairs.length > 0) tables.push({ name: "key-value storage", columns: ["key", "value"], rows: pairs });
  if (alarm !== null) tables.push({ name: "alarm", columns: ["due at"], rows: [[formatTime(alarm)]] });
  return tables;
}
