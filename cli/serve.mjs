// Serves Fencepost on this machine: the same Worker, on the same runtime, as a deployment.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join, resolve } from "node:path";

import { openBrowser } from "./browser.mjs";
import { checkGuestBudget, parseBudget, parsePublicUrl, takeAccessCode } from "./flags.mjs";
import { refuse } from "./refuse.mjs";
import { addresses } from "./serve/addresses.mjs";
import { withCompressedAssets } from "./serve/compression.mjs";
import { recordControls } from "./serve/controls.mjs";
import { openDataFolder } from "./serve/data.mjs";
import { checkRuntime, refuseStart } from "./serve/runtime.mjs";
import { siteWorker } from "./serve/site.mjs";
import { watchRuntimes } from "./serve/watchdog.mjs";
import { isBehindWslNat, wslAdvice } from "./serve/wsl.mjs";

const here = import.meta.dirname;

/** @param {string} budget */
const inMeasures = (budget) => `${Number(budget).toLocaleString("en-US")} requests, rows written or seconds of active time`;

async function freePort() {
  const probe = createServer().listen(0);
  await once(probe, "listening");
  const { port } = probe.address();
  await once(probe.close(), "close");
  return port;
}

async function showForRoom(port, publicUrl, isBehindNat) {
  const { renderUnicodeCompact } = await import("uqr");
  const [first, ...others] = publicUrl ? [publicUrl] : addresses(port);
  if (!first) return console.log("No external IPv4 address found. Connect to a network so that attendees can join.");
  if (isBehindNat && !publicUrl) return console.log(wslAdvice(first, port));
  console.log(`\n${renderUnicodeCompact(first)}\n\nAttendees can open ${[first, ...others].join(" or ")}`);
  if (!publicUrl) console.log("Many guest networks block traffic between devices. If attendees can't connect, try another network.");
}

/**
 * Starts the runtime, with the labs in the folder `data`. Quiet, it keeps its own log to itself.
 * With `site`, the pages offer the CLI as a download, and use `site.origin` if it is known.
 */
export async function start({ port: asked, host = false, isBehindNat = false, data, vars = {}, site, isQuiet = false }) {
  checkRuntime();
  watchRuntimes();
  // Offline, the runtime would wait for a file that describes a data center.
  process.env.CLOUDFLARE_CF_FETCH_ENABLED = "false";
  const options = JSON.parse(readFileSync(join(here, "options.json"), "utf8"));
  const [pages, { Miniflare, Log, LogLevel, convertV4MiniflareOptions }] = await Promise.all([
    site && siteWorker(options, site),
    import("miniflare"),
  ]);
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      workers: withCompressedAssets({
        ...options,
        rootPath: here,
        modulesRoot: join(here, "worker"),
        modules: options.modules.map((one) => ({ ...one, path: join(here, "worker", one.path) })),
        assets: { ...options.assets, directory: join(here, "page") },
        bindings: { ...options.bindings, ...vars, LOCAL_SERVER: "1" },
        // For a room's invitation. A variable would go stale when this computer joins another network.
        serviceBindings: { ...options.serviceBindings, ...(host && { ADDRESSES: () => Response.json(isBehindNat ? [] : addresses(asked)) }) },
      }, pages),
      host: host ? "0.0.0.0" : "127.0.0.1",
      port: asked,
      cf: false,
      resourcePersistencePath: resolve(data),
      log: new Log(isQuiet ? LogLevel.NONE : LogLevel.ERROR),
      ...(isQuiet && { handleStructuredLogs: () => {} }),
    }),
  );
  const given = await miniflare.ready.catch((error) => refuseStart(error, asked));
  const port = asked || given.port;
  return { port, url: `http://127.0.0.1:${port}`, end: () => miniflare.dispose().catch(() => {}) };
}

export async function serve(args) {
  // An empty one, as of a variable that is not set, would count as 0.
  const asked = Number(args.port.trim() || NaN);
  if (!(Number.isInteger(asked) && asked >= 0 && asked < 65536)) {
    refuse(`Invalid --port "${args.port}". Use an integer from 1 to 65535, or 0 for any free port.`);
  }
  const vars = {
    ACCESS_CODE: takeAccessCode(args["access-code"]) ?? "",
    DAILY_BUDGET: args.budget === undefined ? "" : parseBudget(args.budget, "budget"),
    GUEST_BUDGET: args["guest-budget"] === undefined ? "" : parseBudget(args["guest-budget"], "guest-budget"),
    ...(args["public-url"] !== undefined && { PUBLIC_URL: parsePublicUrl(args["public-url"]) }),
  };
  checkGuestBudget(vars, Boolean(vars.ACCESS_CODE));
  openDataFolder(args.data);
  // With --host, the Worker needs to know its port before it starts.
  const chosen = args.host && asked === 0 ? await freePort() : asked;
  const loopback = chosen === 0 ? undefined : `http://127.0.0.1:${chosen}`;
  const isBehindNat = args.host && isBehindWslNat();
  const origin = vars.PUBLIC_URL ?? (args.host && !isBehindNat ? addresses(chosen)[0] : undefined) ?? loopback;
  const { port, url } = await start({ port: chosen, host: args.host, isBehindNat, data: args.data, vars, site: { origin } });
  const warnings = recordControls(args.data, vars);
  console.log(`Fencepost is on ${url}\nLabs are stored in ${args.data} and deleted after 24 idle hours. Press Ctrl+C to stop.`);
  if (vars.ACCESS_CODE) console.log(`New ${vars.GUEST_BUDGET ? "rooms" : "labs and rooms"} need the access code. For an invitation link, enter it at ${url}/status`);
  if (vars.DAILY_BUDGET) console.log(`The daily budget is ${inMeasures(vars.DAILY_BUDGET)}, whichever comes first. It resets at 00:00 UTC.`);
  if (vars.GUEST_BUDGET) console.log(`Visitors without the code can use ${inMeasures(vars.GUEST_BUDGET)} a day.`);
  if (args.host || vars.PUBLIC_URL) await showForRoom(port, vars.PUBLIC_URL, isBehindNat);
  for (const warning of warnings) console.error(`\n${warning}`);
  if (process.stdout.isTTY && !args["no-open"]) openBrowser(url);
  // On Ctrl+C, Miniflare stops the runtime and exits.
}
