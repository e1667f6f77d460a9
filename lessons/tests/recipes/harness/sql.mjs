// Runs the SQL that lessons print, and overlaps it with another caller's.

import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { after } from "node:test";
import { compileFunction } from "node:vm";

import pg from "pg";

import { ROOT } from "./files.mjs";
import { startPostgres } from "./postgres.mjs";
import { untilDoneOrBlocked } from "./schedules.mjs";

export const readLesson = (slug) => readFileSync(join(ROOT, `lessons/course/${slug}/text.md`), "utf8");

/** The code of a lesson's `## code ID` section, or the function of the model that it names. */
export function listing(slug, id) {
  const section = new RegExp(`^## code ${id}: .*\n(?:model (\\S+)|\`\`\`.*\n([^]*?)^\`\`\`)`, "m");
  const [, model, code] = section.exec(readLesson(slug));
  if (code) return code;
  const source = readFileSync(join(ROOT, `lessons/course/${slug}/models/${model}`), "utf8");
  return stripTypeScriptTypes(/^async function[^]*?^}/m.exec(source)[0]);
}

/** A code review's listing as JavaScript, without the marks on its lines. */
export const withoutMarks = (code) => stripTypeScriptTypes(code.replace(/ \/\/ @\w+$/gm, ""));

export const statementsOf = (text) => text.replace(/--.*$/gm, "").split(";").slice(0, -1);

/** Compiles a printed function, with the fields of `scope` as its globals. */
export const compile = (code, scope) => compileFunction(`return ${code}`, Object.keys(scope))(...Object.values(scope));

/** Starts PostgreSQL with these tables, for the tests of one file. */
export async function startDatabase(tables) {
  const postgres = await startPostgres();
  const pool = new pg.Pool({ connectionString: postgres.url });
  after(() => pool.end().finally(postgres.stop));
  await pool.query(tables);
  return { postgres, pool };
}

/** The lessons' `sql` template tag, which returns rows that have a `count`. */
export const tagged =
  (db) =>
  async (parts, ...values) => {
    const text = parts.reduce((start, part, index) => `${start}$${index}${part}`);
    const { rows, rowCount } = await db.query(text, values);
    return Object.assign(rows, { count: rowCount });
  };

/** Runs `work` on one connection, between the statements `begin` and `end`. */
export async function transaction(pool, work, { begin = "BEGIN", end = "COMMIT" } = {}) {
  const client = await pool.connect();
  try {
    await client.query(begin);
    const result = await work(client);
    await client.query(end);
    return result;
  } finally {
    client.release(true);
  }
}

/** Keeps `first` uncommitted until `second` has ended or waits for a lock. Returns both results. */
export async function overlap(pool, first, second, options) {
  let later;
  const work = async (client) => {
    const result = await first(client);
    later = second(pool);
    await untilDoneOrBlocked({ db: pool }, Promise.allSettled([later]));
    return result;
  };
  return [await transaction(pool, work, options), await later];
}
