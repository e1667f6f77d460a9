// Serves Fencepost on this machine: the same Worker, on the same runtime, as a deployment.

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";

import { refuse } from "./refuse.mjs";

const here = import.meta.dirname;

/** The addresses of this machine that others can reach. */
function addresses(port) {
  const all = Object.values(networkInterfaces()).flat();
  return all.filter((one) => one.family === "IPv4" && !one.internal).map((one) => `http://${one.address}:${port}`);
}

/** Two runtimes on the same files would break them. The file names the process that has them. */
function claim(data) {
  const claim = join(data, "in-use");
  const other = existsSync(claim) ? Number(readFileSync(claim, "utf8")) : 0;
  if (other && isRunning(other)) {
    refuse(`Another Fencepost server (process ${other}) is using ${data}. Stop it, or choose another folder with --data.`);
  }
  writeFileSync(claim, String(process.pid));
  process.on("exit", () => rmSync(claim, { force: true }));
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === "EPERM";
  }
}

function openBrowser(url) {
  const [program, ...args] = { darwin: ["open"], win32: ["cmd", "/c", "start", ""] }[process.platform] ?? ["xdg-open"];
  // Without a browser the address in the terminal is enough.
  spawn(program, [...args, url], { stdio: "ignore", detached: true }).on("error", () => {}).unref();
}

async function showForRoom(port) {
  const { renderUnicodeCompact } = await import("uqr");
  const [first, ...others] = addresses(port);
  if (!first) return console.log("No external IPv4 address found. Connect to a network so that attendees can join.");
  console.log(`\n${renderUnicodeCompact(first)}\n\nAttendees can open ${[first, ...others].join(" or ")}`);
  console.log("Many guest networks block traffic between devices. If attendees can't connect, try another network.");
}

/** Starts the runtime, with the labs in the folder `data`. Quiet, it keeps its own log to itself. */
export async function start({ port: asked, host = false, data, isQuiet = false, errorCode = 1 }) {
  try {
    mkdirSync(data, { recursive: true });
    claim(data);
  } catch (error) {
    refuse(`Cannot store labs in ${data} (${error.code}). Choose another folder with --data.`, errorCode);
  }
  // Offline, the runtime would wait for a file that describes a data center.
  process.env.CLOUDFLARE_CF_FETCH_ENABLED = "false";
  const { Miniflare, Log, LogLevel, convertV4MiniflareOptions } = await import("miniflare");
  const options = JSON.parse(readFileSync(join(here, "options.json"), "utf8"));
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      ...options,
      rootPath: here,
      modulesRoot: join(here, "worker"),
      modules: options.modules.map((one) => ({ ...one, path: join(here, "worker", one.path) })),
      assets: { ...options.assets, directory: join(here, "page") },
      // A room draws its way in from them: others do not reach this machine as 127.0.0.1.
      bindings: { ...options.bindings, ADDRESSES: host && asked ? addresses(asked).join(" ") : "" },
      host: host ? "0.0.0.0" : "127.0.0.1",
      port: asked,
      cf: false,
      resourcePersistencePath: data,
      log: new Log(isQuiet ? LogLevel.NONE : LogLevel.ERROR),
      ...(isQuiet && { handleStructuredLogs: () => {} }),
    }),
  );
  const given = await miniflare.ready.catch((error) => {
    if (error.code !== "ERR_ADDRESS_IN_USE") throw error;
    refuse(`Port ${asked} is in use. Choose another with --port, or use --port 0 for any free port.`);
  });
  const port = asked || given.port;
  return { port, url: `http://127.0.0.1:${port}`, end: () => miniflare.dispose().catch(() => {}) };
}

export async function serve(args) {
  // An empty one, as of a variable that is not set, would count as 0.
  const asked = Number(args.port.trim() || NaN);
  if (!(Number.isInteger(asked) && asked >= 0 && asked < 65536)) {
    refuse(`Invalid --port "${args.port}". Use an integer from 1 to 65535, or 0 for any free port.`);
  }
  const { port, url, end: stop } = await start({ port: asked, host: args.host, data: args.data });
  console.log(`Fencepost is on ${url}\nLabs are stored in ${args.data} and deleted after 24 idle hours. Press Ctrl+C to stop.`);
  if (args.host) await showForRoom(port);
  if (process.stdout.isTTY && !args["no-open"]) openBrowser(url);
  const end = async () => {
    await stop();
    process.exit(0);
  };
  process.on("SIGINT", end);
  process.on("SIGTERM", end);
}
