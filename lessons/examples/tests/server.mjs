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
  ...readdirSync(BUILD, { recursive: true })
    .filter((name) => /\.(js|wasm)$/.test(name))
    .map((name) => ({ type: name.endsWith(".js") ? "ESModule" : "CompiledWasm", path: join(BUILD, name) })),
];

export const LANGUAGE = modules.some(({ type }) => type === "CompiledWasm") ? "rust" : "typescript";

const BINDINGS = {
  shards: "SHARD",
  leases: "LEASE",
  resources: "RESOURCE",
  accounts: "ACCOUNT",
  transactions: "COORDINATOR",
};

// Miniflare does not expose the workerd process that it starts.
const children = [];
subscribe("child_process", ({ process: child }) => children.push(child));

export class Server {
  #folder = mkdtempSync(join(tmpdir(), "coordination-"));
  #gates = new Map();
  #blocked = new Set();
  #logs = [];
  #miniflare;
  #workerd;
  #url;

  async start(variables = { API_TOKEN }) {
    const worker = {
      compatibilityDate,
      compatibilityFlags,
      durableObjects,
      modules,
      modulesRoot: BUILD,
      bindings: { RETENTION_MS: String(RETENTION_MS), ...variables },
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
  async crash(variables) {
    const exited = once(this.#workerd, "exit");
    assert(this.#workerd.kill("SIGKILL"));
    await Promise.all([exited, this.#miniflare.dispose()]);
    this.#gates.clear();
    await this.start(variables);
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

  /** Runs one of the controls in gate.mjs on a Durable Object, such as `accounts/alice`. */
  async control(object, control, body = null) {
    const [kind, name] = object.split("/");
    const namespace = await this.#miniflare.getDurableObjectNamespace(BINDINGS[kind]);
    const init = { method: "POST", body: JSON.stringify(body) };
    return (await namespace.getByName(name).fetch(`http://object/?control=${control}`, init)).json();
  }

  /** Holds the next call of any of `methods` to an account named `gated-*`. Resolves when that message arrives. */
  intercept(account, ...methods) {
    return new Promise((resolve) => this.#gates.set(account, { methods, onArrival: resolve }));
  }

  /** Drops every call of `method` to an account named `gated-*`, until the returned function is called. */
  block(account, method) {
    this.#blocked.add(`${account}/${method}`);
    return () => this.#blocked.delete(`${account}/${method}`);
  }

  async #gate(request) {
    const [, account, method] = new URL(request.url).pathname.split("/");
    const gate = this.#gates.get(account);
    const { promise, resolve } = Promise.withResolvers();
    // `flags` are set on the error that the caller gets.
    const message = { deliver: () => resolve(null), drop: (flags = {}) => resolve(flags) };
    if (gate?.methods.includes(method)) {
      this.#gates.delete(account);
      gate.onArrival(message);
    } else if (this.#blocked.has(`${account}/${method}`)) message.drop();
    else message.deliver();
    return Response.json(await promise);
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
      await sleep(50);
    }
  }
}
