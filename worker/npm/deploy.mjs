// Puts a copy on somebody's Cloudflare account, tries it with a lesson, and takes it away again.
//
// Invariant: nothing of anybody else is written over. A Worker of that name which is no copy of
// Fencepost is refused before anything is uploaded.

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline/promises";
import { fileURLToPath } from "node:url";

import { refuse } from "./refuse.mjs";

const here = import.meta.dirname;
const WRANGLER = join(dirname(fileURLToPath(import.meta.resolve("wrangler"))), "../bin/wrangler.js");

/** The lesson that a new copy has to play. */
const LESSON = "the-paused-holder";
/** A new address is known everywhere after a moment, and an account's first one after some minutes. */
const ANSWERS_WITHIN_MS = 600_000;
const SAYS_SO_AFTER_MS = 15_000;

/** What wrangler finds, a cached account or an `.env`, must not be anybody else's. */
const work = mkdtempSync(join(tmpdir(), "fencepost-deploy-"));
process.on("exit", () => rmSync(work, { recursive: true, force: true }));

/** The account, once it is known. */
const account = {};
/** What every call needs on an account that is lent for an hour. */
const lent = [];

/** Runs wrangler: in the terminal, where it can ask, or for what it prints. */
function wrangler(args, { isAsked = false, env = {} } = {}) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [WRANGLER, ...args, ...lent], {
    cwd: work,
    env: { ...process.env, WRANGLER_SEND_METRICS: "false", WRANGLER_HIDE_BANNER: "true", ...account, ...env },
    stdio: isAsked ? ["ignore", "pipe", "pipe"] : "inherit",
    encoding: "utf8",
  });
  return { isDone: status === 0, said: stdout ?? "", complained: stderr ?? "" };
}

/** Cloudflare's words for a Worker that is not there, and for a token that may not do this. */
const THERE_IS_NONE = /code: 10007/;
const MAY_NOT = /code: 10000/;
const TOKEN =
  'a token from the template "Edit Cloudflare Workers" with the "D1: Edit" permission added: ' +
  "https://dash.cloudflare.com/profile/api-tokens";

/** What wrangler prints as JSON; nothing if there is none of what is asked for. */
function ask(args) {
  const { isDone, said, complained } = wrangler([...args, "--json"], { isAsked: true });
  if (isDone) return JSON.parse(said.slice(said.search(/[[{]/)));
  if (THERE_IS_NONE.test(said + complained)) return null;
  const mayNot = MAY_NOT.test(said + complained) ? `\nCloudflare denied access. Set CLOUDFLARE_API_TOKEN to ${TOKEN}` : "";
  return refuse(`wrangler ${args.join(" ")} failed, and nothing was changed:\n${(complained || said).trim()}${mayNot}`);
}

const whoAmI = () => {
  const { isDone, said } = wrangler(["whoami", "--json"], { isAsked: true });
  return isDone ? JSON.parse(said.slice(said.indexOf("{"))) : null;
};

/** Whether a browser that opens here is in front of somebody, and reaches this machine. */
const hasBrowser = () => {
  const { SSH_CONNECTION, CODESPACES, DISPLAY, WAYLAND_DISPLAY } = process.env;
  return !SSH_CONNECTION && !CODESPACES && (process.platform !== "linux" || Boolean(DISPLAY ?? WAYLAND_DISPLAY));
};

async function logIn() {
  let somebody = whoAmI();
  if (!somebody) {
    if (process.env.CLOUDFLARE_API_TOKEN) {
      refuse(`Could not log in with CLOUDFLARE_API_TOKEN. If it is invalid or expired, create ${TOKEN}`);
    }
    if (!process.stdin.isTTY) {
      refuse("You are not logged in to Cloudflare. Run this in an interactive terminal, or set CLOUDFLARE_API_TOKEN.");
    }
    // Without a browser here, a code is typed in on another device.
    somebody = wrangler(["login", ...(hasBrowser() ? [] : ["--device"])]).isDone && whoAmI();
    if (!somebody) {
      refuse(
        "Cloudflare login failed. To create a free account, visit https://dash.cloudflare.com/sign-up\n" +
          "If no browser opened, log in from another device first: npx wrangler login --device",
      );
    }
  }
  account.CLOUDFLARE_ACCOUNT_ID = process.env.CLOUDFLARE_ACCOUNT_ID ?? (await chosen(somebody.accounts));
}

/**
 * Cloudflare lends an account for an hour, with a link to keep it. wrangler asks for the consent only
 * where it can, and the first calls are not made there.
 */
async function borrow() {
  if (process.env.CLOUDFLARE_API_TOKEN) {
    refuse("CLOUDFLARE_API_TOKEN is set, so you already have an account. Omit --temporary.");
  }
  console.log(
    "This creates a temporary account for one hour. By continuing, you accept Cloudflare's terms and privacy policy:\n" +
      "  https://www.cloudflare.com/terms/\n  https://www.cloudflare.com/privacypolicy/",
  );
  if (process.stdin.isTTY && !/^y(es)?$/i.test((await answerTo("Continue? (yes/no) ")).trim())) {
    refuse("Canceled. Nothing was uploaded.");
  }
  lent.push("--temporary");
}

async function answerTo(question) {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await terminal.question(question);
  terminal.close();
  return answer;
}

/** Every later call is about this one. */
async function chosen(accounts) {
  if (accounts.length === 1) return accounts[0].id;
  const list = accounts.map(({ id, name }, index) => `  ${index + 1}  ${name}  ${id}`).join("\n");
  if (!process.stdin.isTTY || accounts.length === 0) {
    refuse(`Set CLOUDFLARE_ACCOUNT_ID to the account to use:\n${list}`);
  }
  const number = await answerTo(`Your accounts:\n${list}\nAccount number: `);
  return accounts[Number(number) - 1]?.id ?? refuse(`Invalid choice "${number}". Enter a number from 1 to ${accounts.length}.`);
}

/** Whether the account has a copy of this name; ends if the name is somebody else's. */
function hasCopy(name) {
  const deployment = ask(["deployments", "status", "--name", name]);
  if (!deployment) return false;
  const [{ version_id: id }] = deployment.versions;
  const version = ask(["versions", "view", id, "--name", name]);
  const bindings = version?.resources?.bindings ?? [];
  if (bindings.some((one) => one.name === "LABS" && one.class_name === "Lab")) return true;
  return refuse(`The Worker "${name}" in your account is not a Fencepost deployment. Choose another name with --name.`);
}

const hasDatabase = (name) => ask(["d1", "list"]).some((one) => one.name === name);

/** Calls `act` with a configuration for a copy of this name. */
function configured(name, act) {
  const text = readFileSync(join(here, "wrangler.toml"), "utf8");
  const config = join(work, "wrangler.toml");
  const named = text
    .replace('main = "worker/', () => `main = ${JSON.stringify(join(here, "worker/")).slice(0, -1)}`)
    .replace('directory = "page"', () => `directory = ${JSON.stringify(join(here, "page"))}`)
    .replace(/^((?:database_)?name) = "fencepost"/gm, `$1 = "${name}"`);
  writeFileSync(config, named);
  return act(config, join(work, "output.ndjson"));
}

/** The address that wrangler's report names. */
function addressIn(report) {
  const entries = readFileSync(report, "utf8").trim().split("\n").map((line) => JSON.parse(line));
  return entries.find((one) => one.type === "deploy")?.targets?.find((one) => one.startsWith("http"));
}

async function untilItAnswers(address) {
  const begun = Date.now();
  let hasSaidSo = false;
  while (Date.now() < begun + ANSWERS_WITHIN_MS) {
    const answer = await fetch(`${address}/api/health`).catch(() => null);
    if (answer?.ok) return;
    if (!hasSaidSo && Date.now() > begun + SAYS_SO_AFTER_MS) {
      console.log(`Waiting for ${address} to respond. An account's first URL can take a few minutes.`);
      hasSaidSo = true;
    }
    await new Promise((done) => setTimeout(done, 1000));
  }
  refuse(`${address} is deployed but is not responding yet. Run this command again later to verify it.`);
}

/** Plays the lesson in every variant; ends if something is not as it should be. */
async function tryLesson(address) {
  const { playerOf } = await import("./player/player.js");
  const { script, entry, variants } = JSON.parse(readFileSync(join(here, `page/lessons/${LESSON}.json`), "utf8"));
  const play = playerOf(address);
  for (const { id } of variants) {
    const complaints = await play(script, id).catch((error) => [error.message]);
    if (complaints.length > 0) refuse(`Smoke test "${entry.title}" failed on ${address}:\n  ${complaints.join("\n  ")}`);
  }
  console.log(`Smoke test passed: "${entry.title}".`);
}

function checkName({ name }) {
  if (!/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(name)) {
    refuse(`Invalid --name "${name}". Use up to 63 lowercase letters, digits and hyphens, with no hyphen at either end.`);
  }
  return name;
}

const notDeployed = ({ temporary }) =>
  "Deployment failed. See Wrangler's output above." +
  (temporary ? " A temporary account may lack features that Fencepost needs. Omit --temporary to use your own free account." : "");

export async function deploy(args) {
  const name = checkName(args);
  await (args.temporary ? borrow() : logIn());
  if (hasCopy(name)) {
    console.log(`Upgrading deployment "${name}". Existing labs are kept.`);
  } else {
    if (hasDatabase(name)) {
      refuse(
        `Your account has a database "${name}" but no such deployment. Choose another name with --name. If a failed ` +
          `deploy left the database behind, delete it first: npx wrangler d1 delete ${name}`,
      );
    }
    console.log(`Creating deployment "${name}".`);
  }
  const address = configured(name, (config, report) => {
    // It would name each of the files.
    const env = { WRANGLER_OUTPUT_FILE_PATH: report, WRANGLER_LOG: "warn" };
    if (!wrangler(["deploy", "--config", config], { env }).isDone) refuse(notDeployed(args));
    return addressIn(report);
  });
  if (!address) refuse("The Worker is deployed but has no URL. Set up a workers.dev subdomain in the Cloudflare dashboard.");
  await untilItAnswers(address);
  await tryLesson(address);
  const { renderUnicodeCompact } = await import("uqr");
  console.log(`\n${renderUnicodeCompact(address)}\n\nFencepost is on ${address}`);
  if (args.temporary) {
    console.log("This deployment will be deleted within the hour unless you open the claim URL above. Anyone with that URL can claim the account.");
  }
}

export async function remove(args) {
  const name = checkName(args);
  await logIn();
  if (!hasCopy(name)) refuse(`Your account has no deployment named "${name}". Specify the name with --name.`);
  configured(name, (config) => {
    // Both ask first, in a terminal, and a "no" is no failure.
    wrangler(["delete", "--config", config]);
    if (hasCopy(name)) refuse(`Deployment "${name}" and its database were not deleted.`);
    wrangler(["d1", "delete", name, "--config", config]);
    if (hasDatabase(name)) {
      refuse(`The Worker was deleted, but its database was not. To delete it, run: npx wrangler d1 delete ${name}`);
    }
  });
}
