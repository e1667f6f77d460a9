// A private PgBouncer in front of a private PostgreSQL server. It listens only on a Unix socket.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { serverFolder } from "./postgres.mjs";
import { waitForOutput } from "./services.mjs";

/** Every client connects as `role`. `settings` are lines of pgbouncer.ini. */
export async function startPgBouncer(postgres, role, settings) {
  const { folder, user } = serverFolder();
  const lines = [
    "[databases]",
    `postgres = host=${dirname(postgres.path)} user=${role}`,
    "[pgbouncer]",
    `unix_socket_dir = ${folder}`,
    "auth_type = any",
    settings,
  ];
  writeFileSync(join(folder, "pgbouncer.ini"), lines.join("\n"));
  const child = spawn("pgbouncer", ["pgbouncer.ini"], { cwd: folder, ...user });
  const exited = once(child, "exit");
  await waitForOutput(child, /process up/);
  return {
    url: `postgres://${role}@${encodeURIComponent(folder)}:6432/postgres`,
    async stop() {
      child.kill("SIGKILL");
      await exited;
      rmSync(folder, { recursive: true });
    },
  };
}
