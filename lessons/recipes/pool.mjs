// A node-postgres pool for the recipes. By default, that client waits forever
// for a server that has stopped responding.

import pg from "pg";

const PROTOCOL_VIOLATION = "08P01";
const POOLER_ADVICE =
  "Run `ALTER ROLE CURRENT_USER SET statement_timeout = '4s'`, set `ignore_startup_parameters = statement_timeout` in pgbouncer.ini, and restart PgBouncer.";

/** Says what to change if PgBouncer rejects the server's timeout. */
class Client extends pg.Client {
  /** @param {pg.ClientConfig} [settings] */
  constructor(settings) {
    super(settings);
    this.connection.on("errorMessage", (error) => {
      // PgBouncer gives all of its errors the same code.
      if (error.code !== PROTOCOL_VIOLATION) return;
      if (!error.message.includes("statement_timeout")) return;
      error.message += `. ${POOLER_ADVICE}`;
      error.stack = `Error: ${error.message}`;
      error.code = "misconfigured";
    });
  }
}

/**
 * Each statement gets 5 seconds to connect, and 5 more for its response. A
 * statement that has timed out can still commit.
 * @param {string} url Such as postgres://user:password@localhost/database.
 */
export function createPool(url) {
  if (typeof url !== "string" || !url) {
    throw new TypeError(`url must be a PostgreSQL URL: ${url}.`);
  }
  const pool = new pg.Pool({
    Client,
    connectionString: url,
    connectionTimeoutMillis: 5000,
    query_timeout: 5000,
    // The server gives up too. Otherwise each retry would leave one more
    // connection waiting for a locked row, until none is left.
    statement_timeout: 4000,
  });
  // Without a listener, losing an idle connection would crash the process.
  pool.on("error", (error) => console.warn(`PostgreSQL: ${error.message}`));
  return pool;
}
