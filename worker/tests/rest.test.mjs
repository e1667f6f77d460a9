// A lab that nobody uses rests: its objects set no alarms, and go on when somebody is back.

import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";

import { Lab, UNHURRIED, serverForTests, until } from "./support.mjs";

const REST_MS = 3_000;

const holder = serverForTests({ LAB_REST_MS: String(REST_MS) });
const impatient = serverForTests({ LAB_REST_MS: "500" });

/** The alarms that objects of this class have set, read from the runtime's own table: asking the
 * objects would be use. */
function alarms(className, { server } = holder) {
  const path = join(server.persist, "do", `fencepost-${className}`, "metadata.sqlite");
  const database = new DatabaseSync(path, { readOnly: true });
  try {
    return database.prepare("SELECT COUNT(*) AS n FROM _cf_ALARM").get().n;
  } finally {
    database.close();
  }
}

/** Alice and Bob have said yes, and their coordinator is down. */
async function inDoubt(lab) {
  for (const account of ["alice", "bob"]) await lab.ask(`accounts/${account}/open`, { balance: 100 });
  await lab.control("transaction/rent", "crash", { at: "after_decision", stay_down: true });
  const legs = [{ account: "alice", delta: -30 }, { account: "bob", delta: 30 }];
  const answer = await lab.call("POST", "/transactions/rent/run", { legs, ...UNHURRIED });
  assert.equal(answer.status, 503);
}

test("an idle lab suspends its alarms until the next request", async () => {
  const lab = await Lab.create(holder.server);
  await inDoubt(lab);
  await until(() => alarms("Account") === 2, "both accounts to have an alarm");
  await until(() => alarms("Account") === 0, "both accounts to rest");
  const before = await lab.inspect();
  await until(() => alarms("Account") === 2, "both accounts to be woken");
  assert.ok(before.expires_at_ms > Date.now(), "the lab itself is deleted in its time");

  await lab.control("transaction/rent", "restart");
  await until(async () => (await lab.inspect("accounts/bob")).record.account.balance === 130, "Bob to be paid");
  await lab.call("DELETE", "");
});

test("a page that shows the lab keeps it going", async () => {
  const lab = await Lab.create(impatient.server);
  const socket = await lab.socket();
  await inDoubt(lab);
  // The first inquiry comes after the idle limit. In a dormant lab, it would also be the last.
  const inquiries = (node) => socket.events.filter((event) => event.kind === "decision_inquired" && event.node === node);
  await until(() => ["account/alice", "account/bob"].every((node) => inquiries(node).length >= 2), "second inquiries");
  socket.close();
  await until(() => alarms("Account", impatient) === 0, "both accounts to rest behind the page");
  await lab.call("DELETE", "");
});

test("looking at an object is use, too", async () => {
  const lab = await Lab.create(holder.server);
  await inDoubt(lab);
  await until(() => alarms("Account") === 0, "both accounts to rest");
  await lab.inspect("transactions/rent");
  await until(() => alarms("Account") === 2, "both accounts to be woken");
});
