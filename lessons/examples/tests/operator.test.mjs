// Tests that a transaction ends, and reports what its accounts did, whatever an operator does meanwhile.

import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { API_TOKEN, eventually } from "./server.mjs";
import { expect, HOUR, LIMIT, open, server, settled, transfer } from "./support.mjs";

const AMOUNT = 30;

/** Waits until the coordinator has every response and has stopped its alarm. Returns its status. */
async function finalStatus(txnId) {
  await eventually(async () => {
    await server.control(`transactions/${txnId}`, "skipToAlarm");
    await expect(`transactions/${txnId}/status`, {}, { pending: [] });
    assert.equal((await server.control(`transactions/${txnId}`, "dump")).alarm, null);
  });
  return server.call(`transactions/${txnId}/status`);
}

/** Runs a transfer. An operator may first prepare a `hold` at the payee, and sends it `decision` at `moment`. */
async function interfere(txnId, { hold, decision, moment, funds }) {
  const [payer, payee] = [`gated-${txnId}-payer`, `gated-${txnId}-payee`];
  await server.call(`accounts/${payer}/open`, { balance: funds });
  await open(payee);
  const settle = () => server.call(`accounts/${payee}/${decision}`, { txnId });
  const start = () => server.call(`transactions/${txnId}/run`, transfer(payer, payee, AMOUNT));

  if (hold) await expect(`accounts/${payee}/prepare`, { txnId, delta: hold }, { vote: "yes" });
  if (moment === "before the run") await settle().then(start);
  else if (moment === "after the run") await start().then(settle);
  else {
    const run = start();
    const message = await (moment === "before the decision"
      ? server.intercept(payer, "prepare")
      : server.intercept(payee, "commit", "abort"));
    await settle();
    message.deliver();
    await run;
  }

  const status = await finalStatus(txnId);
  assert.equal(status.outcome === "mixed", "mismatches" in status);
  const reported = (account) =>
    status.mismatches?.find((mismatch) => mismatch.account === account)?.outcome ?? status.decision ?? status.outcome;
  await settled(payer, reported(payer) === "committed" ? funds - AMOUNT : funds);
  await settled(payee, reported(payee) === "committed" ? 100 + (hold ?? AMOUNT) : 100);
  return status.outcome;
}

describe("an operator", LIMIT, () => {
  test("cannot make a status untrue, in any order of calls", async () => {
    const outcomes = [];
    for (const [moment, hold] of [
      ["before the run"],
      ["before the run", AMOUNT],
      ["before the run", 7],
      ["before the decision"],
      ["after the decision"],
      ["after the decision", 7],
      ["after the run"],
    ]) {
      for (const decision of ["commit", "abort"]) {
        // Without funds, the payer votes no.
        const run = (funds) => interfere(`t${outcomes.length}-${funds}`, { hold, decision, moment, funds });
        outcomes.push(...(await Promise.all([run(100), run(0)])));
      }
    }
    assert.deepEqual(new Set(outcomes), new Set(["committed", "aborted", "mixed"]));
  });

  test("cannot get a transaction's record at an account pruned early", async () => {
    await open("early");
    const [old, current] = [Date.now() - HOUR, Date.now() + HOUR];
    await expect("accounts/early/prepare", { txnId: "t", delta: 1, createdAt: old }, { vote: "yes" });
    await expect("accounts/early/prepare", { txnId: "t", delta: 1, createdAt: current }, { vote: "yes" });
    await expect("accounts/early/commit", { txnId: "t", createdAt: old }, { outcome: "committed" });
    await expect("accounts/early/prepare", { txnId: "t", delta: 1, createdAt: current }, { reason: "settled" });
  });

  test("leaves a mixed transaction, even if the coordinator is cut off for longer than the retention period", async () => {
    const createdAt = Date.now() - HOUR;
    await server.crash({ API_TOKEN, RETENTION_MS: String(2 * HOUR) });
    await open("payer", "gated-payee");
    const unblock = server.block("gated-payee", "commit");
    for (const request of [{ txnId: "kept" }, { txnId: "pruned", createdAt }]) {
      const body = { ...transfer("payer", "gated-payee", AMOUNT), createdAt };
      await expect(`transactions/${request.txnId}/run`, body, { outcome: "committed", pending: ["gated-payee"] });
      await expect("accounts/gated-payee/abort", request, { outcome: "aborted" });
    }

    // The restart shortens the retention period, so that it has now passed.
    await server.crash();
    unblock();
    for (const [txnId, outcome] of Object.entries({ kept: "aborted", pruned: "expired" })) {
      const mismatches = [{ account: "gated-payee", outcome }];
      assert.deepEqual(await finalStatus(txnId), { outcome: "mixed", decision: "committed", pending: [], mismatches });
    }
  });
});
