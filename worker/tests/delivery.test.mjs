// Messages of a transfer that a person or a fault delivers, late, twice or never.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LEGS, balances, bank, isDone, run, states } from "./bank.mjs";
import { call, serverForTests, until, untilTime } from "./support.mjs";

const holder = serverForTests();

test("messages wait in manual delivery, and are delivered, duplicated and dropped by hand", async () => {
  const lab = await bank(holder.server);
  const set = await lab.call("PUT", "/delivery", { mode: "manual" });
  assert.deepEqual(set.body, { outcome: "delivery_set", mode: "manual", n_unreached: 0 });
  // The kill below takes its answer away.
  const running = run(lab, "t", LEGS, { vote_within_ms: 600_000 }).catch(() => null);
  const to = (name) => (one) => one.to === `account/${name}`;
  assert.equal(await lab.message("transaction/t", "duplicate", to("a")), "message_duplicated");
  for (let n = 0; n < 2; n += 1) {
    assert.equal(await lab.message("transaction/t", "deliver", to("a")), "message_released");
    await lab.message("account/a", "deliver");
  }
  await lab.message("transaction/t", "deliver", to("b"));

  // What waits is durable.
  await until(async () => (await lab.outbox("account/b")).length === 1, "the vote of b");
  const before = await lab.outbox("account/b");
  await holder.server.kill();
  await running;
  await holder.server.restart();
  // By now it may also have asked what was decided.
  assert.deepEqual((await lab.outbox("account/b")).slice(0, 1), before);
  assert.deepEqual(await states(lab), ["prepared", "prepared"]);

  const again = run(lab, "t", LEGS);
  await lab.message("account/b", "drop", (one) => one.id === before[0].id);
  assert.equal((await lab.call("POST", "/objects/account/b/outbox/999/drop")).body.outcome, "no_such_message");
  await lab.call("PUT", "/delivery", { mode: "auto" });
  assert.equal((await again).body.outcome, "committed");
  await until(isDone(lab, "t"));
  assert.deepEqual(await balances(lab), [70, 130, 100]);
});

test("a message is held, dropped, delayed or duplicated by a fault, and so is its answer", async () => {
  for (const fault of [
    ["transaction/t", { message: "prepare", to: "b", action: "drop" }],
    ["account/b", { message: "prepare", reply: true, action: "drop" }],
    ["transaction/t", { message: "commit", action: "duplicate" }],
    ["transaction/t", { message: "commit", to: "a", action: "drop" }],
    ["account/a", { message: "commit", reply: true, action: "drop" }],
    ["transaction/t", { message: "prepare", action: "delay", delay_ms: 200 }],
    ["account/b", { message: "prepare", action: "unreachable" }],
  ]) {
    const lab = await bank(holder.server);
    const [object, body] = fault;
    await lab.control(object, "faults", [{ ...body, times: 1 }]);
    const answer = await run(lab, "t", LEGS, { vote_within_ms: 700 });
    const { outcome } = answer.body;
    assert.ok(["committed", "aborted"].includes(outcome), `${JSON.stringify(fault)}: ${answer.text}`);
    await until(isDone(lab, "t"), JSON.stringify(fault));
    const expected = outcome === "committed" ? [70, 130, 100] : [100, 100, 100];
    assert.deepEqual(await balances(lab), expected, JSON.stringify(fault));
  }
});

test("what was delivered by hand stays delivered, over a long sleep and a SIGKILL", async () => {
  const lab = await bank(holder.server);
  await lab.call("PUT", "/delivery", { mode: "manual" });
  const waiting = async (object) => (await lab.call("GET", `/objects/${object}/outbox`)).body?.messages ?? [];
  const deliver = async (object, to) => {
    const found = await until(async () => (await waiting(object)).find((one) => one.held && one.to === to), `${object} > ${to}`);
    await lab.ask(`objects/${object}/outbox/${found.id}/deliver`, {});
    await until(async () => !(await waiting(object)).some((one) => one.id === found.id), "its arrival");
  };
  // Its caller waits as long as the votes may take, and while somebody waits the votes are kept.
  const running = call(holder.server, "POST", `${lab.path}/transactions/t/run`, { legs: LEGS, vote_within_ms: 120_000 }, {}, 60_000);
  await deliver("transaction/t", "account/a");
  await deliver("account/a", "transaction/t");
  for (const name of ["a", "b"]) await lab.sleep("Account", `account/${name}`);
  // The caller used to give up after 15 s.
  await untilTime(Date.now() + 16_000);
  await deliver("transaction/t", "account/b");
  await deliver("account/b", "transaction/t");
  assert.equal((await running).body.outcome, "committed");
  await deliver("transaction/t", "account/a");
  await holder.server.kill();
  await holder.server.restart();
  const left = [await waiting("transaction/t"), await waiting("account/a")].flat();
  assert.ok(left.every((one) => one.held), "no message is sent without being released");
  // Alarms add inquiries and later attempts, depending on how long the restart takes.
  assert.deepEqual(
    left.filter(({ body }) => body.attempt === 1).map(({ body, to }) => [body.message, to]),
    [["commit", "account/b"], ["ack", "transaction/t"]],
    "exactly the undelivered COMMIT and ACK survive the restart",
  );
  const delivered = (await lab.log()).filter((event) => event.kind === "message_delivered");
  assert.equal(new Set(delivered.map((event) => event.request)).size, delivered.length, "each arrived once");
});

test("a letter that a fault holds back is in the log at once", async () => {
  // Nobody asks the coordinator here, so nothing else would tell the lab.
  const lab = await bank(holder.server, { preset: "published" });
  await lab.ask("objects/account/a/fault", { message: "prepare", reply: true, action: "hold", times: 1 });
  const running = run(lab);
  await until(async () => (await lab.kinds("account/a")).includes("message_held"), "the vote that is held");
  await lab.message("account/a", "deliver");
  assert.equal((await running).body.outcome, "committed");
});
