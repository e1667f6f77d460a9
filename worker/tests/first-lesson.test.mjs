// Runs the JavaScript printed in "What is a Durable Object?" on workerd, and checks what each step says.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";

import { Miniflare, Response, convertV4MiniflareOptions } from "miniflare";

import { until } from "./support.mjs";

const lesson = readFileSync(new URL("../../lessons/course/what-is-a-durable-object/text.md", import.meta.url), "utf8");
const blocks = [...lesson.matchAll(/^```js\n(.*?)^```/gms)].map((match) => match[1]);
const [add, flush, worker, counter, alarm, ...untested] = blocks;

/** The printed code, unchanged, and a subclass that adds crashes and a view of storage. */
const script = `
${worker}
${counter.replace(/}\s*$/, () => `${flush}${alarm}}`)}

export class Probe extends Counter {
  async fetch(request) {
    const [method, ...parameters] = await request.json();
    return Response.json((await this[method](...parameters)) ?? null);
  }
  read(key) {
    return this.store.get(key);
  }
  crash() {
    this.ctx.abort("crashed");
  }
  archive(day) {
    const { kv, sql } = this.store;
    sql.exec("CREATE TABLE IF NOT EXISTS days (day PRIMARY KEY, views)");
    this.store.transactionSync(() => {
      const views = kv.get("views");
      kv.put("views", 0);
      sql.exec("INSERT INTO days VALUES (?, ?)", day, views);
    });
  }
  days() {
    return this.store.sql.exec("SELECT * FROM days").toArray();
  }
  archiveWithoutTransaction(day) {
    const { kv, sql } = this.store;
    return this.archive.call({ store: { kv, sql, transactionSync: (run) => run() } }, day);
  }
  async addAndAnnounce(shouldCrash) {
    const { views } = await this.add();
    const sent = fetch("http://service.test/announce", { method: "POST", body: String(views) });
    if (shouldCrash) this.crash();
    await sent;
  }
  async editAndCrash(holder, ms) {
    await this.edit(holder, ms);
    await this.store.sync();
    this.crash();
  }
  async putOversized(shouldAwait) {
    const written = this.store.put("big", "x".repeat(10_000_000));
    await (shouldAwait ? written : void written.catch(() => {}));
    return "success";
  }
  repeatAlarm() {
    return super.alarm();
  }
  async alarm() {
    const body = await this.read("holder");
    await super.alarm();
    await fetch("http://service.test/alarm", { method: "POST", body });
  }
}`;

/** The bodies that the mock external service has received, by path. */
const received = { "/announce": [], "/alarm": [], "/slow": [] };
const slowResponse = Promise.withResolvers();

const runtime = new Miniflare(
  convertV4MiniflareOptions({
    modules: true,
    script,
    compatibilityDate: "2026-12-01",
    cf: false,
    durableObjects: { COUNTER: { className: "Probe", useSQLite: true } },
    async outboundService(request) {
      const { pathname } = new URL(request.url);
      received[pathname].push(await request.text());
      if (pathname === "/slow") await slowResponse.promise;
      return new Response();
    },
  }),
);
after(() => runtime.dispose());

/** Adds a view through the printed Worker. */
async function view(name) {
  const response = await runtime.dispatchFetch(`http://localhost/${name}`);
  return response.json();
}

async function call(name, ...methodAndParameters) {
  const counters = await runtime.getDurableObjectNamespace("COUNTER");
  const request = { method: "POST", body: JSON.stringify(methodAndParameters) };
  const response = await counters.get(counters.idFromName(name)).fetch("http://localhost", request);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

test("every code block in the first lesson is run, or quotes code that is", () => {
  assert.deepEqual(untested, []);
  assert.ok(counter.replace(/^ {2}/gm, "").includes(add.replace(/^\/\/.*\n/m, "")), add);
});

test("a name selects one instance, and a crash keeps only its storage", async () => {
  await view("home");
  assert.deepEqual(await view("home"), { views: 2, hits: 2 });
  assert.deepEqual(await view("blog"), { views: 1, hits: 1 });
  await assert.rejects(call("home", "crash"), /crashed/);
  assert.deepEqual(await view("home"), { views: 3, hits: 1 });
});

test("the output gate never releases a message about a lost write", async () => {
  await call("output", "addAndAnnounce", false);
  await assert.rejects(call("output", "addAndAnnounce", true), /crashed/);
  assert.equal(await call("output", "read", "views"), 1);
  await call("output", "addAndAnnounce", false);
  assert.deepEqual(received["/announce"], ["1", "2"]);
});

test("concurrent requests that await only storage lose no update", async () => {
  await Promise.all(Array.from({ length: 20 }, () => view("input")));
  assert.equal(await call("input", "read", "views"), 20);
});

test("a view that arrives during a fetch is neither reported nor kept", async () => {
  await view("flush");
  const flushed = call("flush", "flush", "http://service.test/slow");
  await until(() => received["/slow"].length > 0);
  assert.equal((await view("flush")).views, 2);
  slowResponse.resolve();
  await flushed;
  assert.deepEqual(received["/slow"], ['{"views":1}']);
  assert.equal(await call("flush", "read", "views"), 0);
});

test("an alarm wakes a crashed object without a request", async () => {
  await assert.rejects(call("editor", "editAndCrash", "A", 300), /crashed/);
  await until(() => received["/alarm"].includes("A"));
  assert.equal(await call("editor", "read", "holder"), null);
});

test("a repeated alarm keeps a newer holder", async () => {
  await call("repeated", "edit", "B", 3_600_000);
  await call("repeated", "repeatAlarm");
  assert.equal(await call("repeated", "read", "holder"), "B");
});

test("a rejected value returns success unless its put is awaited", async () => {
  assert.equal(await call("oversized", "putOversized", false), "success");
  assert.equal(await call("oversized", "read", "big"), null);
  await assert.rejects(call("oversized", "putOversized", true), /TOOBIG/);
});

test("an exception undoes earlier writes only inside transactionSync", async () => {
  for (const [method, kept] of [
    ["archive", 1],
    ["archiveWithoutTransaction", 0],
  ]) {
    await view(method);
    await view(method);
    await call(method, method, "monday");
    await view(method);
    await assert.rejects(call(method, method, "monday"), /UNIQUE/);
    assert.deepEqual(await call(method, "days"), [{ day: "monday", views: 2 }]);
    assert.equal(await call(method, "read", "views"), kept);
  }
});
