// One workerd process for every snippet, and a client for its Durable Objects.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after } from "node:test";

import { transformSync } from "esbuild";
import { Miniflare, Response, convertV4MiniflareOptions } from "miniflare";

import { MODULE } from "./source.mjs";

const objects = new Map();

const runtime = new Miniflare(
  convertV4MiniflareOptions({
    modulesRoot: import.meta.dirname,
    modules: [
      { type: "ESModule", path: join(import.meta.dirname, "host.mjs") },
      {
        type: "ESModule",
        path: join(import.meta.dirname, "snippets.js"),
        contents: transformSync(MODULE, { loader: "ts" }).code,
      },
    ],
    compatibilityDate: "2026-12-01",
    cf: false,
    durableObjects: { HOST: { className: "Host", useSQLite: true } },
    r2Buckets: ["BUCKET"],
    handleStructuredLogs() {},
    async outboundService(request) {
      const [name, message] = await request.json();
      // A coordinator's name ends with the name of the object that called it.
      const object = objects.get(name) ?? objects.get(name.split("/").slice(2, 5).join("/"));
      object.sent.push(message);
      const answer = (await object.respond(...message)) ?? (message[0] === "prepare" ? "yes" : message[0]);
      return Response.json(answer, { status: answer === UNREACHABLE ? 503 : 200 });
    },
  }),
);
after(() => runtime.dispose());

export const UNREACHABLE = "unreachable";
/** Makes an R2 write fail as it does above the limit for one key, which the local runtime doesn't enforce. */
export const RATE_LIMITED = "rate limited";

/** Keeps the values that JSON would turn into `null`. */
const encode = (_, value) =>
  value === undefined || (typeof value === "number" && !Number.isFinite(value)) ? `#${value}` : value;

/** A new Durable Object that runs `classes`, such as `Claim+Fence`. Only the first can be `broken`. */
export class Snippet {
  /** The messages to the mock services: participants, the audit log, and a notice before each R2 write. */
  sent = [];
  /** Overrides a mock's response. By default, a participant votes yes and acknowledges. */
  respond = () => undefined;

  constructor(classes, version = "fixed") {
    this.name = `${version}/${classes}/${objects.size}`;
    objects.set(this.name, this);
  }

  async host(method, ...args) {
    const body = JSON.stringify([this.name, method, args], encode);
    const response = await runtime.dispatchFetch("http://localhost", { method: "POST", body });
    const { result, error } = await response.json();
    if (error) throw new Error(error);
    return result;
  }

  call(method, ...args) {
    return this.host("call", method, args);
  }

  /** Makes the calls in order, and returns their results. */
  async each(...calls) {
    const results = [];
    for (const call of calls) results.push(await this.call(...call));
    return results;
  }

  seed(rows) {
    return this.host("seed", rows);
  }

  /** Every stored row, and the alarm's time as `alarm`. */
  state() {
    return this.host("state");
  }

  async get(key) {
    return (await this.state())[key];
  }

  /** Fires the alarm until it is no longer set. */
  async drainAlarms() {
    for (let fired = 0; await this.call("alarm"); fired++) assert.ok(fired < 3, "the alarm never stops");
  }

  /** Starts a call, and holds back its first outgoing message. Returns a function that resumes the call. */
  async pause(...call) {
    const [arrived, released] = [Promise.withResolvers(), Promise.withResolvers()];
    const { respond } = this;
    this.respond = () => {
      this.respond = respond;
      arrived.resolve();
      return released.promise;
    };
    const result = this.call(...call);
    await Promise.race([arrived.promise, result]);
    this.respond = respond;
    return () => {
      released.resolve();
      return result;
    };
  }

  /** Runs `action` with real timers, and leaves the messages that `isHung` selects unanswered until it ends. */
  async whileHung(isHung, action) {
    const ended = Promise.withResolvers();
    const { respond } = this;
    this.respond = (...message) => (isHung(...message) ? ended.promise : respond(...message));
    await this.host("useRealTimers");
    try {
      return await action();
    } finally {
      this.respond = respond;
      ended.resolve(UNREACHABLE);
    }
  }

  async file(key) {
    const bucket = await runtime.getR2Bucket("BUCKET");
    const path = `${this.name}/${key}`;
    return { put: (body) => bucket.put(path, body), delete: () => bucket.delete(path) };
  }
}
