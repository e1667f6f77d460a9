// The private servers that the recipes talk to.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after } from "node:test";

import { KEEP, readSource, temporaryFolder } from "./files.mjs";
import { startPostgres } from "./postgres.mjs";

/** Resolves to the first match in a child's output, and rejects if the child exits first. */
export function waitForOutput(child, pattern) {
  let output = "";
  return new Promise((resolve, reject) => {
    function append(text) {
      output += text;
      if (pattern.test(output)) resolve(pattern.exec(output));
    }
    for (const stream of [child.stdout, child.stderr]) stream.on("data", append);
    child.on("error", reject).on("exit", () => reject(new Error(`${child.spawnfile} exited: ${output}`)));
  });
}

/** Starts Redis with its default persistence, on a Unix socket in `folder`. */
export async function startRedis(folder = temporaryFolder()) {
  const path = join(folder, "redis");
  const child = spawn("redis-server", ["--port", "0", "--unixsocket", path], { cwd: folder });
  const exited = once(child, "exit");
  await waitForOutput(child, /ready to accept connections/i);
  return {
    path,
    async crash() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/** A mock payment provider. It deduplicates by key, and declines the card "empty". */
export async function startProvider() {
  const outcomes = new Map();
  const charges = [];
  const server = createServer(async (request, response) => {
    const { key, card, amount } = await json(request);
    if (!outcomes.has(key)) {
      outcomes.set(key, card === "empty" ? "declined" : "paid");
      if (card !== "empty") charges.push(amount);
    }
    response.end(outcomes.get(key));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: server.address().port,
    charges,
    forgetKeys: () => outcomes.clear(),
    stop: () => server.close().closeAllConnections(),
  };
}

/** Runs the Durable Object recipe on workerd, with the settings in its Wrangler file. */
export async function startWorker(edits, outboundService) {
  // These take a second to load, and most test files don't need them.
  const { Miniflare, convertV4MiniflareOptions } = await import("miniflare");
  const { unstable_getMiniflareWorkerOptions: readConfig } = await import("wrangler");
  const { compatibilityDate, durableObjects } = readConfig(join(KEEP, "durable-object.toml")).workerOptions;
  const script = readSource("durable-object.mjs", edits);
  const options = { modules: true, script, compatibilityDate, durableObjects, outboundService, cf: false };
  const runtime = new Miniflare(convertV4MiniflareOptions({ ...options, handleStructuredLogs() {} }));
  return { url: await runtime.ready, stop: () => runtime.dispose() };
}

/** Starts PostgreSQL and Redis for the tests of one file. */
export async function startStores() {
  const redis = await startRedis();
  after(() => redis.crash());
  const postgres = await startPostgres();
  after(() => postgres.stop());
  return { postgres, redis };
}
