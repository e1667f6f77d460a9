#!/usr/bin/env node
// The command line of the npm package, which needs only Node.

import { about, release } from "./about.mjs";
import { findCommand, parseArguments } from "./arguments.mjs";
import { COMMANDS } from "./commands.mjs";
import { commandHelp, overview } from "./help.mjs";
import { refuse } from "./refuse.mjs";
import { reportErrors } from "./shutdown.mjs";

/** Each command loads its own modules, so that the others start quickly. */
const RUN = {
  serve: async ({ values }) => (await import("./serve.mjs")).serve(values),
  search: async ({ values, positionals }) => (await import("./search.mjs")).search(positionals, values),
  exercise: async ({ positionals }) => (await import("./check/cli.mjs")).writeExercise(positionals),
  check: async ({ values, positionals }) => (await import("./check/cli.mjs")).checkFolder(positionals, values),
  init: async ({ positionals }) => (await import("./init.mjs")).init(positionals),
  trial: async ({ values, positionals, client }) => (await import("./trial/trial.mjs")).trial(positionals, values, client, about.version),
  deploy: async ({ values }) => (await import("./deploy.mjs")).deploy(values),
  remove: async ({ values }) => (await import("./remove.mjs")).remove(values),
};

function checkNode() {
  const needed = about.engines.node.replace(">=", "").split(".").map(Number);
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major < needed[0] || (major === needed[0] && minor < needed[1])) {
    refuse(`Fencepost needs Node ${needed.join(".")} or newer, but found ${process.versions.node}. Upgrade at https://nodejs.org.`);
  }
}

const words = process.argv.slice(2);
// Node's exit code for a crash is 1, which for `check` and `trial` would blame the user's code.
const errorCode = COMMANDS[words[0]]?.errorCode ?? 1;
reportErrors(Object.hasOwn(COMMANDS, words[0]) ? words[0] : "serve", errorCode);
checkNode();
const { name, args } = findCommand(words);
const parsed = parseArguments(name, args);
if (parsed.values.help) console.log(words.length === 1 ? overview() : commandHelp(name));
else if (parsed.values.version) console.log(`fencepost ${release}`);
else await RUN[name](parsed);
