// A mock Fencepost server, and a process runner, for testing the trial CLI without a build.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

/** Serves until the test ends. `handle(request, response)` returns a truthy value if it responds itself. */
export async function mockServer(t, handle = () => false, health = {}) {
  const events = [];
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => "");
    if (handle(request, response)) return;
    const report = request.url.endsWith("/events") ? body : request.headers["fencepost-trace"];
    if (report) events.push(...JSON.parse(report).events);
    response.writeHead(request.url === "/api/labs" ? 201 : 200, { "content-type": "application/json" });
    const spec = { holderIdentity: "host-1" };
    response.end(
      JSON.stringify({ ...health, version: "0", lab: "x", view: "y", outcome: "granted", token: 1, spec, events }),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${server.address().port}`, events };
}

/** Starts a process that is stopped when the test ends. */
export function launch(t, [file, ...args], { env, cwd } = {}) {
  const child = spawn(file, args, { cwd, detached: true, env: { ...process.env, no_proxy: "127.0.0.1", ...env } });
  // Signal the process group, so that a shell script leaves no subshell behind.
  t.after(() => child.exitCode ?? child.signalCode ?? process.kill(-child.pid));
  const ended = Promise.all([once(child, "exit"), text(child.stdout), text(child.stderr)]);
  return { child, result: ended.then(([[code], stdout, stderr]) => ({ code, output: stdout + stderr })) };
}
