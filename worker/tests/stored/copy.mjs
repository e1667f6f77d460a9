// Copies a stopped server's Durable Objects into a fixture.

import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";

/** Checkpoints each write-ahead log first, so that an object is one file. */
export function copyObjects(persist, folder, path = "do") {
  for (const name of readdirSync(persist, { recursive: true })) {
    if (!name.endsWith(".sqlite")) continue;
    const database = new DatabaseSync(join(persist, name));
    database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
    database.close();
  }
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(persist, path), join(folder, path), { recursive: true });
}
