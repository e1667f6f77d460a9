// Drives the system's Firefox and WebKitGTK through the WebDriver standards. Playwright needs its
// own builds of both.
//
// `launch(t)` returns `{goto, evaluate, perform}`, and stops the browser when test `t` ends.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

import WebSocket from "ws";

import { until } from "../../worker/tests/support.mjs";

const VIEWPORT = { width: 1280, height: 900 };
const FIREFOX_PREFERENCES = {
  "ui.prefersReducedMotion": 1,
  "dom.serviceWorkers.enabled": false,
  // Turns off background traffic.
  "app.normandy.enabled": false,
  "app.update.disabledForTesting": true,
  "datareporting.policy.dataSubmissionEnabled": false,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "network.dns.disabled": true,
  "toolkit.telemetry.enabled": false,
};

const FOLDERS = [...process.env.PATH.split(delimiter), "/Applications/Firefox.app/Contents/MacOS"];
const find = (program) => FOLDERS.map((folder) => join(folder, program)).find(existsSync);
const firefox = find("firefox-esr") ?? find("firefox");

export const ENGINES = [
  { name: "Firefox", launch: launchFirefox, skip: !firefox && "install firefox-esr or firefox" },
  {
    name: "WebKit",
    launch: launchWebKit,
    skip: !(find("WebKitWebDriver") && find("Xvfb")) && "install webkit2gtk-driver and xvfb",
  },
];

/** A temporary home folder, and the processes that use it. Cleanup runs in reverse order. */
function workspace(t) {
  const home = mkdtempSync(join(tmpdir(), "fencepost-browser-"));
  const cleanups = [() => rmSync(home, { recursive: true, force: true, maxRetries: 10 })];
  t.after(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });
  const start = (program, args, env) => {
    const child = spawn(program, args, { env: { ...process.env, HOME: home, ...env } });
    const exited = once(child, "exit");
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text)).unref();
    cleanups.push(() => child.kill() && exited);
    const match = (pattern) => {
      if (child.exitCode !== null) throw new Error(`${program} exited: ${output}`);
      return pattern.exec(output)?.[0];
    };
    return { prints: (pattern) => until(() => match(pattern), `${program} to start`) };
  };
  return { home, start, cleanups };
}

const invocation = (fn, argument) => `JSON.stringify((${fn})(${JSON.stringify(argument)}) ?? null)`;

async function launchFirefox(t) {
  const { home, start } = workspace(t);
  const preferences = Object.entries(FIREFOX_PREFERENCES).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  writeFileSync(join(home, "user.js"), preferences.join(""));
  const browser = start(firefox, ["--headless", "--no-remote", "--profile", home, "--remote-debugging-port=0"]);
  const socket = new WebSocket(`${await browser.prints(/ws:\S+(?=\n)/)}/session`);
  await once(socket, "open");
  socket.on("message", (text) => {
    const response = JSON.parse(text);
    socket.emit(`response ${response.id}`, response);
  });

  let id = 0;
  const call = async (method, params) => {
    socket.send(JSON.stringify({ id: ++id, method, params }));
    const [{ error, message, result }] = await once(socket, `response ${id}`);
    if (error || result.exceptionDetails) throw new Error(`${method}: ${message ?? result.exceptionDetails.text}`);
    return result;
  };
  await call("session.new", { capabilities: {} });
  const { context } = await call("browsingContext.create", { type: "tab" });
  await call("browsingContext.setViewport", { context, viewport: VIEWPORT });
  return {
    goto: (url) => call("browsingContext.navigate", { context, url, wait: "complete" }),
    perform: (actions) => call("input.performActions", { context, actions }),
    async evaluate(fn, argument) {
      const params = { expression: invocation(fn, argument), target: { context }, awaitPromise: false };
      return JSON.parse((await call("script.evaluate", params)).result.value);
    },
  };
}

async function launchWebKit(t) {
  const { home, start, cleanups } = workspace(t);
  // WebKitGTK maps this setting to `prefers-reduced-motion`.
  mkdirSync(join(home, "gtk-3.0"));
  writeFileSync(join(home, "gtk-3.0/settings.ini"), "[Settings]\ngtk-enable-animations=0\n");
  const screen = start("Xvfb", ["-displayfd", "1", "-screen", "0", "1400x1000x24", "-nolisten", "tcp"]);
  const DISPLAY = `:${await screen.prints(/^\d+(?=\n)/m)}`;
  const port = await freePort();
  const env = { DISPLAY, GDK_BACKEND: "x11", XDG_CONFIG_HOME: home, WEBKIT_DISABLE_COMPOSITING_MODE: "1" };
  start("WebKitWebDriver", [`--port=${port}`], env);

  const call = async (method, path, body) => {
    const init = { method, body: JSON.stringify(body), signal: AbortSignal.timeout(60_000) };
    const { value } = await (await fetch(`http://127.0.0.1:${port}${path}`, init)).json();
    if (value?.error) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  };
  await until(() => call("GET", "/status").catch(() => false), "WebKitWebDriver to start");
  const session = `/session/${(await call("POST", "/session", { capabilities: {} })).sessionId}`;
  cleanups.push(() => call("DELETE", session).catch(() => {}));
  const post = (path, body) => call("POST", session + path, body);
  await post("/window/rect", VIEWPORT);
  return {
    goto: (url) => post("/url", { url }),
    perform: (actions) => post("/actions", { actions }),
    async evaluate(fn, argument) {
      return JSON.parse(await post("/execute/sync", { script: `return ${invocation(fn, argument)}`, args: [] }));
    },
  };
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}
