// Cursors, and every way to read SQLite's clock.

import { areNow, thrown } from "./support.mjs";

const values = (cursor) => Array.from(cursor.raw()).flat();
/** Accepts seconds since 1970, or SQLite's text format. */
const toTime = (value) => (Number.isNaN(Number(value)) ? Date.parse(`${value}Z`) : value * 1000);
const isNow = (cursor) => areNow(...values(cursor).map(toTime));
const STAMPED = `CREATE TABLE t (id INTEGER PRIMARY KEY, name DEFAULT 'now',
  a DEFAULT CURRENT_TIMESTAMP, "b c" INTEGER NOT NULL DEFAULT (unixepoch()), d DEFAULT (strftime('%s', 'now')))`;

export const SQL = {
  async cursors({ sql }) {
    const written = sql.exec("CREATE TABLE t (a, b); INSERT INTO t VALUES (1, x'00'), (?, ?)", 2, "time()");
    const select = () => sql.exec("SELECT a FROM t ORDER BY a");
    using cursor = select();
    select().close();
    return [
      [cursor.next(), cursor.toArray(), cursor.columnNames, cursor.rowsRead, written.rowsWritten],
      [[...select()], values(select()), sql.databaseSize > 0, cursor instanceof sql.Cursor, typeof sql.Statement],
      await thrown(() => select().one()),
      await thrown(() => sql.exec("BEGIN")),
    ];
  },
  "date functions": ({ sql }) =>
    isNow(
      sql.exec(`SELECT unixepoch(), UnixEpoch ( 'NOW' ), unixepoch('subsec'), unixepoch('now', 'subsec'), datetime(),
        datetime("now"), date() || ' ' || time(), strftime('%s'), strftime('%s', 'now', '+1 second'),
        (julianday('now') - 2440587.5) * 86400, datetime(/* empty */), unixepoch(datetime('now')), "datetime"(),
        CURRENT_TIMESTAMP, current_date || ' ' || current_time, datetime('2000-01-01', timediff('now', '2000-01-01'))`),
    ),
  "'now' as a parameter or inside an expression": ({ sql }) => [
    isNow(sql.exec("SELECT datetime(?, ?), unixepoch(coalesce(?, 'now')), datetime(?)", "now", "+0 days", null, "NOW")),
    isNow(sql.exec("SELECT datetime(?2, ?1), datetime(?2), datetime(?)", "+0 days", "now", "now")),
  ],
  "dates and names that are not the clock"({ sql }) {
    sql.exec(`CREATE TABLE time (date, current_time, year AS (strftime('%Y', date)));
      CREATE INDEX by_day ON time (date(date)); -- datetime('now');
      INSERT INTO time (date, current_time) VALUES ('2001-02-03', 'CURRENT_TIMESTAMP; date()');
      UPDATE time SET current_time = time.current_time || '!'`);
    return sql.exec("SELECT *, date(max(date), ?), date(NULL), 1 AS current_date FROM time", "+1 day").toArray();
  },
  async "the names of columns that read the clock"({ sql }) {
    const select = () => sql.exec("SELECT unixepoch(), unixepoch('now') > 0, CURRENT_DATE, date() today");
    const rows = [select().one(), select().next().value, ...select().toArray(), ...select()];
    return [select().columnNames, rows.map(Object.keys), await thrown(() => sql.exec("SELECT date() WHERE 0").one())];
  },
  "column defaults"({ sql }) {
    sql.exec(`${STAMPED}; INSERT INTO t DEFAULT VALUES`);
    const { rowsWritten } = sql.exec("INSERT INTO main.t (id, name) VALUES (?, ?), (3, 'c');", 2, "b");
    sql.exec(`WITH n(id) AS (VALUES (4)) REPLACE INTO "t" AS alias ("ID") SELECT id FROM n ORDER BY id -- comment`);
    sql.exec("INSERT INTO t (id) VALUES (4) ON CONFLICT (id) DO UPDATE SET a = excluded.a, name = ?", "upsert");
    const returned = isNow(sql.exec("INSERT OR IGNORE INTO t(id)VALUES(5)RETURNING a"));
    const stamped = isNow(sql.exec('SELECT a, "b c", d FROM t'));
    sql.exec("INSERT INTO t (id, a) VALUES (6, NULL); INSERT INTO t VALUES (7, 'all', 1, 2, 3)");
    return [
      [rowsWritten, returned, stamped],
      values(sql.exec("SELECT id, name, typeof(a), last_insert_rowid(), changes() FROM t")),
      values(sql.exec("SELECT sql FROM sqlite_master WHERE name = 't'")),
    ];
  },
  "rowsWritten for a duplicate row with a default"({ sql }) {
    sql.exec(STAMPED);
    return ["VALUES (1)", "VALUES (1)", "SELECT 2", "SELECT 2"].map((source) => {
      const cursor = sql.exec(`INSERT OR IGNORE INTO t (id) ${source} RETURNING id`);
      return [cursor.toArray(), cursor.rowsWritten];
    });
  },
  "a new database": ({ sql }) => [
    values(sql.exec("SELECT name FROM sqlite_master WHERE name NOT GLOB '_cf_*'")),
    values(sql.exec("PRAGMA foreign_keys")),
  ],
  "a default in an added column"({ sql }) {
    sql.exec("CREATE TABLE t (id); ALTER TABLE t ADD COLUMN at DEFAULT CURRENT_TIMESTAMP");
    return isNow(sql.exec("INSERT INTO t (id) VALUES (1) RETURNING at"));
  },
  async "triggers and views"({ sql, storage }) {
    sql.exec(`${STAMPED}; CREATE TABLE source (id INTEGER PRIMARY KEY, at);
      CREATE VIEW clock AS SELECT unixepoch('subsec') AS now;
      CREATE TRIGGER stamp AFTER INSERT ON source WHEN unixepoch() > 0 BEGIN
        UPDATE source SET at = CASE WHEN 1 THEN datetime('now') END;
        INSERT INTO t (id) VALUES (NEW.id);
      END;
      CREATE TABLE copy AS SELECT CURRENT_TIMESTAMP AS at`);
    const [before] = values(sql.exec("SELECT now FROM clock"));
    await scheduler.wait(20);
    await thrown(() => storage.transactionSync(() => sql.exec("SELECT now FROM clock WHERE 0").one()));
    sql.exec("INSERT INTO source (id) VALUES (7), (8)");
    return [
      values(sql.exec("SELECT changes(), last_insert_rowid(), now - ? > 0.015 FROM clock", before)),
      isNow(sql.exec("SELECT source.at, a, d, now, copy.at FROM source, t, clock, copy")),
    ];
  },
  "errors in statements that read the clock": ({ sql }) =>
    Promise.all(
      ["SELECT date(), missing", "SELECT date(", "SELECT date(?)", "SELECT date(); -- only a comment"].map((query) =>
        thrown(() => sql.exec(query)).then((text) => text.replace(/ at offset \d+/, "")),
      ),
    ),
};
