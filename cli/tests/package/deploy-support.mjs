// A computer and a mock Cloudflare account, for the tests of `deploy` and `remove`.

import { Cloudflare } from "../cloudflare.mjs";
// The Worker that the `deploy` command of that release left in the mock account.
import released from "./deployed-e3e6d91.json" with { type: "json" };
import { Computer } from "./support.mjs";

export const LOGGED_OUT = { CLOUDFLARE_API_TOKEN: undefined };

export async function setUp(t) {
  const cloudflare = await Cloudflare.start(t);
  return { cloudflare, computer: new Computer(t, cloudflare.env) };
}

/** Runs the computer's later commands in a terminal, in which the user gives these answers. */
export function answer(computer, ...answers) {
  computer.launcher = [process.execPath, "--import", import.meta.resolve("../terminal.mjs"), computer.launcher.at(-1)];
  Object.assign(computer.env, { CI: undefined, KEYS: JSON.stringify(answers.map((line) => `${line}\n`)) });
}

export function addReleased(cloudflare, name) {
  cloudflare.addDatabase("fencepost");
  cloudflare.workers.set(name, structuredClone(released));
  return cloudflare.workers.get(name);
}

export function setVariable(worker, name, text, type = "plain_text") {
  worker.bindings = [...worker.bindings.filter((binding) => binding.name !== name), { name, type, text }];
}

/** A deployment's settings, as the account has them. */
export function settings(cloudflare, name) {
  const { bindings, observability } = cloudflare.workers.get(name);
  const binding = (name, type) => bindings.find((other) => other.name === name && other.type === type);
  return {
    domains: [...cloudflare.domains.keys()],
    code: binding("ACCESS_CODE", "secret_text")?.text,
    budget: binding("DAILY_BUDGET", "plain_text")?.text,
    guests: binding("GUEST_BUDGET", "plain_text")?.text,
    bucket: binding("FILES", "r2_bucket")?.bucket_name,
    logs: observability.enabled,
  };
}
