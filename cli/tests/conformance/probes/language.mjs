// Modules, syntax, and asynchronous built-ins, which must finish without help from the scheduler.

import * as durableObjects from "cloudflare:durable-objects";
import * as workers from "cloudflare:workers";
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import nodeCrypto, { createHash, randomBytes, randomInt, randomUUID, scrypt } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { Readable } from "node:stream";
import { isDeepStrictEqual, promisify } from "node:util";
import { gunzipSync, gzip } from "node:zlib";

import { thrown } from "./support.mjs";

const hex = (bytes) => Buffer.from(bytes).toString("hex");
const DATA = new TextEncoder().encode("fencepost".repeat(20_000));
const UUID = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;

export const LANGUAGE = {
  "cloudflare:durable-objects": async () => [
    durableObjects.retryable(() => {}) ?? null,
    await thrown(() => durableObjects.retryable(1)),
    typeof durableObjects.onHibernate,
  ],
  "cloudflare:workers": async () => [
    (await workers.env.ACCOUNT.getByName("a").echo(1)).account,
    [workers.DurableObject, workers.WorkerEntrypoint, workers.WorkflowEntrypoint].map(({ name }) => name),
    [workers.RpcPromise, workers.RpcProperty, workers.ServiceStub].map(({ name }) => name),
    workers.tracing.enterSpan("span", () => 1),
  ],
  async waitUntil({ ctx }) {
    const finished = [];
    ctx.waitUntil(scheduler.wait(1).then(() => finished.push("ctx")));
    workers.waitUntil(scheduler.wait(2).then(() => finished.push("import")));
    ctx.waitUntil(Promise.reject(new Error("ignored")));
    await scheduler.wait(20);
    return finished;
  },
  "node:crypto": async () => [
    createHash("sha256").update(DATA).digest("hex"),
    nodeCrypto.createHmac("sha256", "key").update(DATA).digest("hex"),
    hex(await promisify(scrypt)("password", "salt", 8)),
  ],
  "other Node modules": async () => [
    await thrown(() => assert.ok(false, "no")),
    isDeepStrictEqual({ a: [1] }, { a: [1] }),
    gunzipSync(await promisify(gzip)(DATA)).length,
    await Readable.from([1, 2]).toArray(),
    await new Promise((resolve) => process.nextTick(resolve, 1)),
    (await import("node:path")).join("a", "b"),
    (await import("util")).format("%d", 1),
  ],
  "node:events"() {
    const emitter = new EventEmitter();
    setTimeout(() => emitter.emit("done", 1), 1);
    return once(emitter, "done");
  },
  async "crypto.subtle"() {
    const { subtle } = crypto;
    const password = await subtle.importKey("raw", DATA, "PBKDF2", false, ["deriveBits"]);
    const pbkdf2 = { name: "PBKDF2", hash: "SHA-256", salt: DATA, iterations: 20_000 };
    const pair = await subtle.generateKey("Ed25519", false, ["sign", "verify"]);
    const stream = new crypto.DigestStream("SHA-256");
    await new Blob([DATA]).stream().pipeTo(stream);
    return [
      hex(await subtle.digest("SHA-256", DATA)),
      hex(await subtle.deriveBits(pbkdf2, password, 64)),
      await subtle.verify("Ed25519", pair.publicKey, await subtle.sign("Ed25519", pair.privateKey, DATA), DATA),
      hex(await stream.digest),
    ];
  },
  randomness: () => [
    [crypto.randomUUID(), randomUUID()].map((id) => UUID.test(id)),
    new Set(Array.from({ length: 1000 }, () => crypto.randomUUID())).size,
    new Set(crypto.getRandomValues(new BigUint64Array(100))).size,
    new Set(Array.from({ length: 100 }, () => hex(randomBytes(8)))).size,
    randomInt(5) < 5 && Math.random() < 1,
  ],
  async streams() {
    const zipped = new Blob([DATA]).stream().pipeThrough(new CompressionStream("gzip"));
    return (await new Response(zipped.pipeThrough(new DecompressionStream("gzip"))).text()).length;
  },
  MessageChannel: () =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      // oxlint-disable-next-line unicorn/prefer-add-event-listener -- Only this also starts the port.
      port2.onmessage = ({ data }) => resolve(data);
      port1.postMessage(1);
    }),
  async "using declarations"() {
    const disposed = [];
    {
      using _first = { [Symbol.dispose]: () => disposed.push(1) };
      await using _second = { [Symbol.asyncDispose]: async () => disposed.push(2) };
    }
    return disposed;
  },
  "class names"() {
    class Conflict extends Error {
      static create = () => new Conflict();
    }
    return Conflict.create().constructor.name;
  },
  "text that looks like a catch block": () => [
    `
} catch {
`,
    String.raw`\d${1}
} catch (error) {
`,
  ],
};
