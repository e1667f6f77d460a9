// Runs the Worker in `build` on workerd, with the bindings in wrangler.toml and storage in a temporary folder.

import assert from "node:assert/strict";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { convertV4MiniflareOptions, Miniflare, Response } from "miniflare";
import { unstable_getMiniflareWorkerOptions as readConfig } from "wrangler";

export const API_TOKEN = "test-token";
export const RETENTION_MS = 1000;

const BUILD = join(import.meta.dirname, "../build");
const { workerOptions } = readConfig(join(import.meta.dirname, "../wrangler.toml"));
const { compatibilityDate, compatibilityFlags, durableObjects } = workerOptions;
const modules = [
  {
    type: "ESModule",
    path: join(BUILD, "gate.mjs"),
    contents: readFileSync(join(import.meta.dirname, "gate.mjs"), "utf8"),
  },
  ...readdirSync(BUILD)
    .filter((name) => /\.(js|wasm)$/.test(name))
    .map((name) => ({ type: name.endsWith(".js") ? "ESModule" : "CompiledWasm", path: join(BUILD, name) })),
];

// Miniflare does not expose the workerd process that it starts.
const children = [];
subscribe("child_process", ({ process: child }) => children.push(child));

export class Server {
  #folder = mkdtempSync(join(tmpdir(), "coordination-"));
  #gates = new Map();
  #logs = [];
  #miniflare;
  #workerd;
  #url;

  async start(secrets = { API_TOKEN }) {
    const worker = {
      compatibilityDate,
      compatibilityFlags,
      durableObjects,
      modules,
      modulesRoot: BUILD,
      bindings: { ...secrets, RETENTION_MS: String(RETENTION_MS) },
      serviceBindings: { GATE: (request) => this.#gate(request) },
    };
    const handleStructuredLogs = ({ message }) => this.#logs.push(message);
    const options = {
      workers: [worker],
      port: 0,
      cf: false,
      resourcePersistencePath: this.#folder,
      handleStructuredLogs,
    };
    this.#miniflare = new Miniflare(convertV4MiniflareOptions(options));
    this.#url = await this.#miniflare.ready;
    this.#workerd = children.findLast((child) => child.spawnfile.includes("workerd"));
  }

  /** Sends SIGKILL to workerd, then starts it again on the same storage. */
  async crash() {
    const exited = once(this.#workerd, "exit");
    assert(this.#workerd.kill("SIGKILL"));
    await Promise.all([exited, this.#miniflare.dispose()]);
    this.#gates.clear();
    await this.start();
  }

  async stop() {
    await this.#miniflare?.dispose();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  fetch(path, init) {
    return fetch(new URL(path, this.#url), {
      method: "POST",
      headers: { Authorization: `Bearer ${API_TOKEN}` },
      ...init,
    });
  }

  /** Calls a method that should succeed, and returns its result. */
  async call(path, body) {
    const response = await this.fetch(path, { body: JSON.stringify(body) });
    const text = await response.text();
    assert.equal(response.status, 200, `${path}: ${text}\n${this.#logs.join("\n")}`);
    return JSON.parse(text);
  }

  /** Holds the next `prepare` or `commit` to an account named `gated-*`. Resolves when that message arrives. */
  intercept(account, method) {
    return new Promise((resolve) => this.#gates.set(`/${account}/${method}`, resolve));
  }

  async #gate(request) {
    const { pathname } = new URL(request.url);
    const onArrival = this.#gates.get(pathname) ?? ((message) => message.deliver());
    this.#gates.delete(pathname);
    const status = await new Promise((resolve) => onArrival({ deliver: () => resolve(204), drop: () => resolve(503) }));
    return new Response(null, { status });
  }
}

/** Retries `check` until its assertions pass. */
export async function eventually(check) {
  const deadline = Date.now() + 45_000;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(200);
    }
  }
}
