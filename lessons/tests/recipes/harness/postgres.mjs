// A private PostgreSQL server in a temporary folder. It listens only on a Unix socket in that folder.

import { execFile } from "node:child_process";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** The UID and GID of the unprivileged user. PostgreSQL refuses to run as root. */
const UNPRIVILEGED_ID = 65534;

const literal = (value) => (typeof value === "number" ? String(value) : `'${value.replaceAll("'", "''")}'`);

/** Parses `psql`'s unaligned output into rows, with the number of rows returned or changed as `count`. */
function parseRows(output) {
  const lines = output.trimEnd().split("\n");
  const tag = /^[A-Z][A-Z\d ]*$/.test(lines.at(-1)) ? lines.pop() : undefined;
  const [columns, ...values] = lines.map((line) => line.split("|"));
  const cell = (text, index) => [columns[index], /^-?\d+$/.test(text) ? Number(text) : text];
  const rows = values.map((row) => Object.fromEntries(row.map(cell)));
  return Object.assign(rows, { count: tag ? Number(tag.split(" ").at(-1)) : rows.length });
}

/** A new temporary folder, and the options that spawn a server as its owner. */
export function serverFolder() {
  const folder = mkdtempSync(join(tmpdir(), "fencepost-"));
  const user = process.getuid() === 0 ? { uid: UNPRIVILEGED_ID, gid: UNPRIVILEGED_ID } : {};
  if (user.uid) chownSync(folder, user.uid, user.gid);
  return { folder, user };
}

/** Starts a server. Its `sql` template tag quotes each value, and runs the statement on a new connection. */
export async function startPostgres() {
  const bin = process.env.POSTGRES_BIN;
  if (!bin) throw new Error("POSTGRES_BIN is not set. Run `cargo xtask test`, or set it to the folder with initdb.");
  const { folder, user } = serverFolder();
  const env = { PGDATA: join(folder, "data"), PGHOST: folder, PGUSER: "test", PGDATABASE: "postgres", LC_ALL: "C" };
  const run = (program, ...args) => promisify(execFile)(join(bin, program), args, { cwd: folder, env, ...user });

  await run("initdb", "--username=test", "--auth=trust", "--no-sync");
  const options = `-F -c listen_addresses='' -c max_connections=200 -c max_prepared_transactions=4 -k '${folder}'`;
  await run("pg_ctl", "start", "--wait", "--log=log", "--options", options);
  return {
    /** The connection string for a client library. */
    url: `postgres://test@${encodeURIComponent(folder)}/postgres`,
    path: join(folder, ".s.PGSQL.5432"),
    async sql(parts, ...values) {
      const text = String.raw({ raw: parts }, ...values.map(literal));
      const { stdout } = await run("psql", "--no-psqlrc", "--no-align", "--pset=footer=off", "--command", text);
      return parseRows(stdout);
    },
    async stop() {
      await run("pg_ctl", "stop", "--wait", "--mode=immediate");
      rmSync(folder, { recursive: true });
    },
  };
}
