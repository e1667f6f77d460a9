// Changes a test server's D1 database.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";

/** Stops the server, passes its database to `use`, and restarts it. Returns the result of `use`. */
export async function withD1(server, use) {
  await server.kill();
  const folder = join(server.persist, "d1");
  const file = readdirSync(folder, { recursive: true }).find((name) => /[0-9a-f]{64}\.sqlite$/.test(name));
  const database = new DatabaseSync(join(folder, file));
  const result = use(database);
  database.close();
  await server.restart();
  return result;
}
