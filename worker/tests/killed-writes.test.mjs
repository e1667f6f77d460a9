// A kill can fall between a write to an external store and its event. The retry must log it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Lab, serverForTests, until } from "./support.mjs";

const holder = serverForTests();
const KILLS = Number(process.env.KILLS ?? 3);
/** Several writers make it likely that a kill interrupts one at that point. */
const WRITERS = ["table", "bucket"].flatMap((store) => [1, 2, 3].map((n) => ({ store, name: `${store}-${n}` })));

test("each write to a table or bucket is in the log once, across kills and retries", async () => {
  const { server } = holder;
  const lab = await Lab.create(server, { preset: "published" });
  for (const { store, name } of WRITERS) await lab.rules(`resource/${name}`, { store, remember_write_ids: true });
  const acknowledged = new Map(WRITERS.map(({ name }) => [name, 0]));

  async function writeNext({ name }) {
    const value = acknowledged.get(name) + 1;
    const write = { lease: "orders", token: 1, key: "k", value, write_id: `w${value}` };
    const { outcome } = await lab.ask(`resources/${name}/write`, write);
    assert.match(outcome, /^(applied|duplicate)$/);
    acknowledged.set(name, value);
  }

  for (let kill = 0; kill < KILLS; kill += 1) {
    const before = new Map(acknowledged);
    let isKilled = false;
    const writers = WRITERS.map(async (writer) => {
      while (!isKilled) await writeNext(writer).catch((error) => assert.ok(isKilled, error));
    });
    await until(() => WRITERS.every(({ name }) => acknowledged.get(name) > before.get(name) + 1), "two writes each");
    isKilled = true;
    await server.kill();
    await Promise.all(writers);
    await server.restart();
  }
  await Promise.all(WRITERS.map(writeNext));

  const log = await lab.log();
  for (const [name, count] of acknowledged) {
    const applied = log.filter(({ node, kind }) => node === `resource/${name}` && kind === "write_applied");
    assert.deepEqual(
      applied.map(({ value }) => value),
      Array.from({ length: count }, (_, index) => index + 1),
      name,
    );
  }
});
