// `fencepost serve --host` under an emulation of WSL's adapter and its `wslinfo` command.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { test } from "node:test";

import { Computer, LIMIT, PACKAGE, download, request } from "./support.mjs";

const LAUNCHER = [
  process.execPath,
  "--import",
  import.meta.resolve("./wsl-adapter.mjs"),
  join(PACKAGE, "fencepost.mjs"),
];
const QR_CODE = /[▀▄█]/;

/** Returns a server, and its output up to the first line that matches `last`. */
async function serveInWsl(t, mode, last, args = []) {
  const computer = new Computer(t, { WSL_DISTRO_NAME: "Ubuntu" }, LAUNCHER);
  const script = `#!/bin/sh\n[ "$1" = --networking-mode ] && echo ${mode}\n`;
  writeFileSync(join(computer.home, "wslinfo"), script, { mode: 0o755 });
  const server = await computer.serve(["--host", ...args], { PATH: computer.home + delimiter + process.env.PATH });
  const lines = [];
  while (!last.test(lines.at(-1) ?? "")) lines.push((await server.until(/.+/))[0]);
  const { addresses = [] } = await request(server, "/api/health");
  return { url: server.url, port: new URL(server.url).port, output: lines.join("\n"), addresses };
}

test("in NAT mode, no output, invitation or page offers the unreachable address", LIMIT, async (t) => {
  const { url, port, output, addresses } = await serveInWsl(t, "nat", /--public-url|guest networks/);
  assert.match(output, /WSL 2 is in NAT mode[^]*%UserProfile%\\\.wslconfig, add networkingMode=mirrored/);
  assert.ok(output.includes(`listenport=${port} connectaddress=172.20.1.2 connectport=${port}`), output);
  assert.doesNotMatch(output, /http:\/\/172|guest networks/);
  assert.doesNotMatch(output, QR_CODE);
  assert.deepEqual(addresses, []);
  assert.doesNotMatch(String(await download(`${url}/trial`)), /172\.20\.1\.2/);
});

test("in NAT mode, attendees get only the URL of the port proxy", LIMIT, async (t) => {
  const proxy = "http://192.168.1.5:8787";
  const { output, addresses } = await serveInWsl(t, "nat", /Attendees can|NAT/, ["--public-url", proxy]);
  assert.match(output, QR_CODE);
  assert.ok(output.endsWith(`Attendees can open ${proxy}`), output);
  assert.deepEqual(addresses, [proxy]);
});

test("with mirrored networking, attendees get the adapter's address", LIMIT, async (t) => {
  const { port, output, addresses } = await serveInWsl(t, "mirrored", /Attendees can|NAT/);
  assert.match(output, QR_CODE);
  assert.deepEqual(addresses, [`http://172.20.1.2:${port}`]);
});
