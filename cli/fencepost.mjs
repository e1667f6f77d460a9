#!/usr/bin/env node
// The command line of the npm package, which needs only Node.

import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";

import { about, release } from "./about.mjs";
import { refuse } from "./refuse.mjs";

const USAGE = `fencepost ${about.version}: a lab for leases, fencing tokens and two-phase commit

Usage: fencepost [COMMAND] [OPTIONS]

  serve                   Run Fencepost on this computer (the default command)
    --port N              Port to listen on, or 0 for any free port (default: 8787)
    --host                Accept connections from your network, for a workshop
    --data FOLDER         Where to store labs (default: ~/.fencepost)
    --no-open             Don't open a browser
    --access-code CODE    Require this code to create a lab or room
    --budget N            Stop new labs and rooms after N requests in a day
    --public-url URL      The URL that attendees use, behind a reverse proxy or tunnel

  init LANGUAGE FOLDER    Write a Worker with five reference Durable Objects, in rust or typescript

  exercise NAME FOLDER    Write a Durable Object with one bug to fix; \`exercise\` lists the names

  check FOLDER            Test your fix on workerd under crashes and message faults
    --watch               Check again whenever a file changes
    --no-open             Don't open a failing schedule in a browser
    --junit FILE          Write a JUnit XML report

  trial TASK -- COMMAND   Test your lock client under injected faults; \`trial\` lists the tasks
    --only CASE           Run only this case, after the baseline without faults
    --at URL              Use this deployment instead of a local server
    --access-code CODE    That deployment's access code
    --seed N              Seed for the case with random faults (default: 1)
    --start-timeout N     Seconds to wait for the client's first request (default: 20)
    --junit FILE          Write a JUnit XML report

  deploy                  Deploy to your Cloudflare account, or upgrade and keep labs and settings
    --name NAME           Name of the Worker and its database (default: your deployment, or fencepost)
    --domain HOST         Serve on this custom domain (undo: --no-domain)
    --access-code CODE    Require this code to create a lab or room (undo: --no-access-code)
    --budget N            Stop new labs and rooms after N requests in a day (undo: --no-budget)
    --bucket NAME         Use this R2 bucket, creating it if needed (undo: --no-bucket)
    --no-logs             Don't keep logs at Cloudflare (undo: --logs)
    --dry-run             Show what would change
    --temporary           Try a temporary one-hour account, which may lack required features

  remove                  Delete a deployment, its labs and its database
    --name NAME           Name of the deployment (default: fencepost)
    --dry-run             Show what would be deleted

  --version               Show the version and commit
  --help                  Show this help

To keep the access code out of your shell history and npm's log, set FENCEPOST_ACCESS_CODE instead of the flag.`;

const TEXT = { type: "string" };
const SWITCH = { type: "boolean" };
const SERVE = {
  port: { type: "string", default: "8787" },
  host: { type: "boolean", default: false },
  data: { type: "string", default: join(homedir(), ".fencepost") },
  "no-open": { type: "boolean", default: false },
  "access-code": TEXT,
  budget: TEXT,
  "public-url": TEXT,
};
const REMOVE = { name: { type: "string", default: "fencepost" }, "dry-run": SWITCH };
const SETTINGS = { domain: TEXT, "access-code": TEXT, budget: TEXT, bucket: TEXT, logs: SWITCH };
const UNDO = Object.fromEntries(Object.keys(SETTINGS).map((flag) => [`no-${flag}`, SWITCH]));
const DEPLOY = { name: TEXT, ...SETTINGS, ...UNDO, "dry-run": SWITCH, temporary: SWITCH };
const TRIAL = {
  "access-code": TEXT,
  only: { type: "string" },
  at: { type: "string" },
  seed: { type: "string", default: "1" },
  "start-timeout": { type: "string" },
  junit: { type: "string" },
};
const HELP = { help: SWITCH, version: SWITCH };

/** What each command takes, and what does it. */
const COMMANDS = {
  __proto__: null,
  serve: [SERVE, async (args) => (await import("./serve.mjs")).serve(args)],
  init: [{}, async (_, positionals) => (await import("./init.mjs")).init(positionals)],
  deploy: [DEPLOY, async (args) => (await import("./deploy.mjs")).deploy(args)],
  remove: [REMOVE, async (args) => (await import("./remove.mjs")).remove(args)],
};

function checkNode(code) {
  const needed = about.engines.node.replace(">=", "").split(".").map(Number);
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major < needed[0] || (major === needed[0] && minor < needed[1])) {
    refuse(`Fencepost needs Node ${needed.join(".")} or newer, but found ${process.versions.node}. Upgrade at https://nodejs.org.`, code);
  }
}

function readArgs(options, args, more = {}) {
  try {
    return parseArgs({ options: { ...options, ...HELP }, args, ...more });
  } catch (error) {
    return refuse(`${error.message}\n\n${USAGE}`, more.code);
  }
}

/** What comes after `--` is somebody else's command, whatever it looks like. */
async function onTrial(args) {
  // Node's default exit code for a crash is 1, which would mean that the client failed.
  process.on("uncaughtException", (error) => refuse(`The trial could not continue. ${error.message}`, 3));
  const cut = args.includes("--") ? args.indexOf("--") : args.length;
  const { values, positionals } = readArgs(TRIAL, args.slice(0, cut), { allowPositionals: true, code: 3 });
  if (values.help) return console.log(USAGE);
  if (values.version) return console.log(`fencepost ${release}`);
  const { trial } = await import("./trial/trial.mjs");
  return trial(positionals, values, args.slice(cut + 1), about.version);
}

const [first = "", ...others] = process.argv.slice(2);
const isExercise = first === "exercise" || first === "check";
checkNode(first === "trial" || isExercise ? 3 : 1);
const isServed = first === "" || first.startsWith("-");
if (first === "trial") {
  await onTrial(others);
} else if (isExercise) {
  await (await import("./check/cli.mjs")).main(first, others, USAGE);
} else {
  const [options, run] = COMMANDS[isServed ? "serve" : first] ?? refuse(`Unknown command "${first}".\n\n${USAGE}`);
  const args = isServed ? process.argv.slice(2) : others;
  const { values, positionals } = readArgs(options, args, { allowPositionals: first === "init" });
  if (values.help) console.log(USAGE);
  else if (values.version) console.log(`fencepost ${release}`);
  else await run(values, positionals);
}
