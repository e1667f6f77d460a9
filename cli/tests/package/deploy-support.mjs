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
