// Pins the behavior of unwrapped workerd that `npm/check/runtime` relies on to place crashes and pauses.

import assert from "node:assert/strict";
import { test } from "node:test";

import { convertV4MiniflareOptions, Miniflare } from "miniflare";

/** A write, and whether it survives a crash right after this code. */
const CASES = [
  ["write()", false],
  [
    'write(); await storage.get("x"); await storage.put("x", 1); await storage.list(); await storage.delete("x")',
    false,
  ],
  ["write(); await storage.setAlarm(Date.now() + 1e6); await storage.getAlarm(); await storage.deleteAlarm()", false],
  ["storage.transactionSync(write)", false],
  ["write(); await scheduler.wait(1)", true],
  ["write(); await storage.sync()", true],
  ['write(); await this.env.PROBE.getByName("other").read()', true],
  ["write(); await storage.transaction(async () => ctx.abort())", true],
  ["await storage.transaction(async () => write())", true],
  ["write(); await ctx.blockConcurrencyWhile(async () => ctx.abort())", true],
  ["await ctx.blockConcurrencyWhile(async () => write())", true],
];

const script = `
import { DurableObject } from "cloudflare:workers";

export class Probe extends DurableObject {
  async crash(index) {
    const { ctx } = this, { storage } = ctx, write = () => storage.kv.put("written", true);
    await [${CASES.map(([code]) => `async () => { ${code} }`)}][index]();
    ctx.abort();
  }
  read() { return this.ctx.storage.kv.get("written") ?? false; }
  async isInterleaved() {
    const mine = this.calls = (this.calls ?? 0) + 1;
    this.ctx.storage.kv.put("x", mine);
    await this.ctx.storage.sync();
    return this.calls !== mine;
  }
  alarm() {}
}

export default {
  async fetch(request, env) {
    const name = new URL(request.url).pathname.slice(1), probe = () => env.PROBE.getByName(name);
    if (name === "sync") return Response.json(await Promise.all(Array.from({ length: 10 }, () => probe().isInterleaved())));
    await probe().crash(name).catch(() => {});
    return Response.json(await probe().read());
  },
};`;

test("workerd commits and interleaves where the exercise checker assumes that it does", async (t) => {
  const durableObjects = { PROBE: { className: "Probe", useSQLite: true } };
  const options = {
    script,
    modules: true,
    compatibilityDate: "2026-12-01",
    durableObjects,
    cf: false,
    handleStructuredLogs() {},
  };
  const runtime = new Miniflare(convertV4MiniflareOptions(options));
  t.after(() => runtime.dispose());
  const probe = async (name) => (await runtime.dispatchFetch(`http://localhost/${name}`)).json();

  assert.deepEqual(await Promise.all(CASES.map(async ([code], index) => [code, await probe(index)])), CASES);
  assert.ok((await probe("sync")).includes(true), "sync() leaves the input gate open");
});
