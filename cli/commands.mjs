// The commands and their options. The argument parser and `--help` both read this table.

import { homedir } from "node:os";
import { join } from "node:path";

import { EXIT } from "./trial/exit.mjs";

/**
 * @typedef {object} Option
 * @property {string} help
 * @property {string} [value] the placeholder for its value; a switch has none
 * @property {string} [default]
 * @property {boolean} [canUndo] whether it has a `--no-` form
 *
 * @typedef {object} Command
 * @property {string} [arguments] the placeholders for its positional arguments
 * @property {string} summary
 * @property {string} [details]
 * @property {Record<string, Option>} options
 * @property {string} example the arguments after the command's name
 * @property {number} errorCode the exit code if it cannot run
 */

/** @param {string} variable */
const secrecy = (variable) => `To keep the access code out of your shell history and npm's log, set
${variable} instead of the flag.`;

const USAGE_CONTROLS = `A lab is one learner's private set of Durable Objects, and a room is one
workshop. A budget limits requests, rows written and seconds of active time,
each to N. For forty learners on the one-hour path, --budget 50000 is enough.

${secrecy("FENCEPOST_ACCESS_CODE")}`;

/** @type {Record<string, Option>} */
const ACCESS = {
  "access-code": { value: "CODE", canUndo: true, help: "Require this code to create a lab or room" },
  "new-access-code": { help: "Generate a code, and print its invitation link" },
  budget: { value: "N", canUndo: true, help: "Stop new labs and rooms once a UTC day's usage is N" },
  "guest-budget": { value: "N", canUndo: true, help: "Let visitors without the code use N of the budget" },
};
const JUNIT = { value: "FILE", help: "Write a JUnit XML report" };

/** @type {Record<string, Command>} */
export const COMMANDS = {
  serve: {
    summary: "Run Fencepost on this computer (the default command)",
    details: `With --host or --public-url, it generates an access code. The data folder keeps\nthe code, the budgets and the public URL for the next start.\n\n${USAGE_CONTROLS}`,
    options: {
      port: { value: "N", default: "8787", help: "Port to listen on, or 0 for any free port (default: 8787)" },
      host: { help: "Accept connections from your network, for a workshop" },
      data: {
        value: "FOLDER",
        default: join(homedir(), ".fencepost"),
        help: "Where to store labs (default: ~/.fencepost)",
      },
      "no-open": { help: "Don't open a browser" },
      ...ACCESS,
      "new-access-code": { help: "Generate a new code; needs --host or --public-url" },
      "public-url": { value: "URL", canUndo: true, help: "The URL that attendees use, behind a proxy or tunnel" },
      "trust-proxy": { help: "Read each client's address from CF-Connecting-IP" },
    },
    example: "--host --port 9000",
    errorCode: 1,
  },
  search: {
    arguments: "FILE…",
    summary: "Search a model for a run that breaks its rules",
    details: `FILE is a model, or a script with jobs. To write a starter: init model FOLDER\n\nThe exit code is 0 if every rule holds, 1 if a rule breaks or a client gets\nstuck, 2 without a verdict, and 3 if a search could not run.`,
    options: {
      watch: { help: "Search again whenever a file changes" },
      markdown: { help: "Print Markdown, with a failing run as Mermaid" },
      junit: JUNIT,
    },
    example: "model.ts --watch",
    errorCode: EXIT.error,
  },
  exercise: {
    arguments: "NAME FOLDER",
    summary: "Write a Durable Object with one bug to fix",
    details: "Without arguments, it lists the exercises.",
    options: {},
    example: "renewal my-lease",
    errorCode: EXIT.error,
  },
  check: {
    arguments: "[FOLDER]",
    summary: "Test your fix under crashes and message faults",
    details: "FOLDER is one that `exercise` wrote. The default is the current folder.",
    options: {
      watch: { help: "Check again whenever a file changes" },
      thorough: { help: "Try many more schedules, which takes a few minutes" },
      "no-open": { help: "Don't open a failing schedule in a browser" },
      junit: JUNIT,
    },
    example: "my-lease --watch",
    errorCode: EXIT.error,
  },
  init: {
    arguments: "TEMPLATE FOLDER",
    summary: "Write a starter model, or a reference Worker",
    details:
      "TEMPLATE is model, for a model with its type declarations, or else rust or\ntypescript, for a Worker with five reference Durable Objects.",
    options: {},
    example: "typescript my-worker",
    errorCode: 1,
  },
  trial: {
    arguments: "TASK -- COMMAND",
    summary: "Test your lock client under injected faults",
    details: `COMMAND starts your client. Without arguments, it lists the tasks. The page\n/trial on any Fencepost site has starter clients, such as count.mjs.\n\n${secrecy("FENCEPOST_TRIAL_ACCESS_CODE")}`,
    options: {
      only: { value: "CASE", help: "Run only this case, after the baseline without faults" },
      at: { value: "URL", help: "Use this deployment instead of a local server" },
      "access-code": { value: "CODE", help: "That deployment's access code" },
      seed: { value: "N", default: "1", help: "Seed for the case with random faults (default: 1)" },
      "start-timeout": { value: "N", help: "Seconds to wait for the first request (default: 20)" },
      junit: JUNIT,
    },
    example: "count -- node count.mjs",
    errorCode: EXIT.error,
  },
  deploy: {
    summary: "Deploy to your Cloudflare account, or upgrade",
    details: `A first deployment asks who the site is for, and generates an access code.\nWithout a terminal, it needs a code or --no-access-code, which opens the site\nto everyone. The default budget is 80000.\n\nAn upgrade keeps the labs, and every setting that you don't name.\n--no-logs also turns off traces.\n\n${USAGE_CONTROLS}`,
    options: {
      name: { value: "NAME", help: "Name of the Worker (default: yours, or fencepost)" },
      domain: { value: "HOST", canUndo: true, help: "Serve on this custom domain" },
      ...ACCESS,
      bucket: { value: "NAME", canUndo: true, help: "Use this R2 bucket, creating it if needed" },
      logs: { canUndo: true, help: "Keep logs at Cloudflare, which can contain room codes" },
      "dry-run": { help: "Show what would change" },
      temporary: { help: "Try a one-hour account, which may lack required features" },
      yes: { help: "Accept Cloudflare's terms for --temporary without asking" },
    },
    example: "--name workshop --budget 50000 --dry-run",
    errorCode: 1,
  },
  remove: {
    summary: "Delete a deployment, its labs and its database",
    options: {
      name: { value: "NAME", default: "fencepost", help: "Name of the deployment (default: fencepost)" },
      "dry-run": { help: "Show what would be deleted" },
      yes: { help: "Delete without asking" },
    },
    example: "--name workshop --dry-run",
    errorCode: 1,
  },
};
