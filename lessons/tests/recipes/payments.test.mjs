// Runs payments.mjs through Stripe's SDK, one schedule at a time. payments-stress.test.mjs has four processes.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { Billing, ONCE, RECORDED } from "./harness/billing.mjs";
import { startPostgres } from "./harness/postgres.mjs";
import { stripeClient } from "./harness/stripe.mjs";

const PAGE = "articles/in-our-system/card-payment.md";
const postgres = await startPostgres();
after(() => postgres.stop());

/** Starts a worker, whose first request is delayed until `resume`. Other workers' requests get `othersFault`. */
async function startDelayed(billing, othersFault = () => {}) {
  const [arrival, release] = [Promise.withResolvers(), Promise.withResolvers()];
  billing.provider.onRequest = (call) => {
    if (call.client !== "slow") return othersFault(call);
    arrival.resolve();
    return release.promise;
  };
  const done = billing.settle("slow");
  await arrival.promise;
  return {
    async resume() {
      release.resolve();
      await done;
    },
  };
}

/** One worker stalls before it has a draft. Another charges, but gets a 500. A day later, the first resumes. */
async function stallPastTheKeys(billing) {
  await billing.request("invoice");
  const slow = await startDelayed(billing, ({ action }) => (action === "confirm" ? "500 after" : undefined));
  assert.equal((await billing.settle()).statusCode, 500);
  billing.provider.keys.clear();
  await slow.resume();
}

async function decline(billing) {
  await billing.request("invoice", "pm_declined");
}

async function billTwice(billing) {
  await billing.request("invoice");
  await billing.request("invoice", "pm_other").catch((error) => assert.equal(error.code, "key_reused"));
}

async function run(t, scenario, edits) {
  const billing = await Billing.create(t, postgres, edits);
  await scenario(billing);
  await billing.settleAll();
  await billing.assertBooksAgree();
  return billing;
}

const CONFIRM_OWN = ["const { draft } = stored.rows[0];", "const draft = own;"];
const RECORD_DRAFT = ['status = $2 WHERE id = $1", [', 'status = $3, draft = $1 WHERE id = $2", [draft, '];
const NO_STORE = [["COALESCE(draft, $2)", "NULLIF($2, $2)"], CONFIRM_OWN, RECORD_DRAFT];

/** Each mistake's edits, the scenario that shows it, and the assertion that fails. */
const MISTAKES = {
  "overwriting the stored ID": [[["COALESCE(draft, $2)", "$2"]], stallPastTheKeys, ONCE],
  "confirming the worker's own draft": [[CONFIRM_OWN], stallPastTheKeys, ONCE],
  "storing the ID after confirming": [NO_STORE, stallPastTheKeys, ONCE],
  "replacing the stored ID with a key": [
    [...NO_STORE, ["create(terms)", "create(terms, { idempotencyKey: row.id })"]],
    stallPastTheKeys,
    ONCE,
  ],
  "recording a decline without canceling": [
    [["await provider.cancel(draft)", '{ status: "canceled" }']],
    decline,
    RECORDED,
  ],
  "leaving out the unique index": [[["CREATE UNIQUE INDEX", "CREATE INDEX"]], billTwice, ONCE],
};

for (const scenario of [stallPastTheKeys, decline, billTwice]) {
  test(`the books agree after ${scenario.name}`, async (t) => {
    const billing = await run(t, scenario);
    assert.deepEqual(await billing.statuses(), [scenario === decline ? "canceled" : "succeeded"]);
  });
}

for (const [mistake, [edits, scenario, assertion]] of Object.entries(MISTAKES)) {
  test(`${mistake} fails "${assertion}"`, (t) =>
    assert.rejects(run(t, scenario, edits), ({ message }) => message.startsWith(assertion)));
}

test("the SDK's default retries resend a lost confirmation with its key, and the same try succeeds", async (t) => {
  const billing = await Billing.create(t, postgres);
  const confirmations = () => billing.provider.requests.filter(({ action }) => action === "confirm");
  billing.provider.onRequest = ({ action }) =>
    action === "confirm" && confirmations().length < 3 ? "lost response" : undefined;
  await billing.request("invoice");
  assert.equal(await billing.settle(), undefined);
  assert.deepEqual([confirmations().length, new Set(confirmations().map(({ key }) => key)).size], [3, 1]);
  assert.deepEqual(await billing.statuses(), ["succeeded"]);
  await billing.assertBooksAgree();
});

test("the SDK resends after a closed connection, even without retries", async (t) => {
  assertSays(PAGE, "Stripe's Node SDK resends after a closed connection, even with its retries turned off.");
  const { provider } = await Billing.create(t, postgres);
  provider.onRequest = () => "lost response";
  await assert.rejects(stripeClient(provider.port, "once", { maxNetworkRetries: 0 }).paymentIntents.create({}));
  assert.equal(provider.requests.length, 2);
});

test("an invoice gets a new payment only after a cancellation, and a repeated request adds none", async (t) => {
  assertSays(
    PAGE,
    "After `canceled`, it can request a new payment for that invoice, with a new `id`, because the old one would count as a retry and do nothing.",
  );
  const billing = await Billing.create(t, postgres);
  await billing.request("invoice", "pm_3ds");
  await assert.rejects(billing.request("invoice"), { code: "key_reused" });
  await billing.settleAll();
  await billing.request("invoice", "pm_3ds");
  await assert.rejects(billing.request("invoice", "pm_good", "invoice/pm_3ds"), { code: "key_reused" });
  await assert.rejects(billing.request("invoice", ""), { code: "invalid" });
  await billing.request("invoice");
  await billing.settleAll();
  assert.deepEqual(await billing.statuses(), ["canceled", "succeeded"]);
  await billing.assertBooksAgree();
});

test("an operator can cancel a row without a draft, even while a worker creates one", async (t) => {
  const cancel = "UPDATE payments SET status = 'canceled' WHERE id = $1 AND draft IS NULL";
  assertSays(
    PAGE,
    "If the provider keeps rejecting a draft's terms, the row is retried forever.",
    `You can cancel it with \`${cancel}\`, because nothing has been charged without a stored ID.`,
  );
  const billing = await Billing.create(t, postgres);
  await billing.request("invoice", "pm_missing", "first");
  for (let n = 0; n < 2; n += 1) assert.equal((await billing.settle()).code, "resource_missing");
  await billing.db.query(cancel, ["first"]);

  await billing.request("invoice", "pm_good", "second");
  const slow = await startDelayed(billing);
  await billing.db.query(cancel, ["second"]);
  await slow.resume();
  assert.deepEqual(await billing.statuses(), ["canceled", "canceled"]);
  await billing.assertBooksAgree();
});

/** Returns a payment whose confirmation has got this fault, and has since been tried again. */
async function afterServerError(t, fault) {
  const billing = await Billing.create(t, postgres);
  await billing.request("invoice");
  billing.provider.onRequest = ({ action }) => (action === "confirm" ? fault : undefined);
  await billing.settle();
  billing.provider.onRequest = () => {};
  assert.equal((await billing.settle())?.statusCode, 500);
  assert.deepEqual(billing.provider.chargesOf("invoice"), []);
  return billing;
}

test("after a 500, a confirmation gets the same 500 until its key has expired", async (t) => {
  assertSays(
    PAGE,
    "So every confirmation of a draft has the same key, and gets the same 500, until a worker sees the draft's outcome or that key expires.",
  );
  const [late, failed] = [await afterServerError(t, "500 late"), await afterServerError(t, "500 before")];
  late.provider.finishWork();
  failed.provider.keys.clear();
  for (const billing of [late, failed]) {
    await billing.settle();
    assert.deepEqual(await billing.statuses(), ["succeeded"]);
    await billing.assertBooksAgree();
  }
});

test("a worker records a draft that an operator has canceled", async (t) => {
  assertSays(PAGE, "If the row has a draft, cancel that at the provider instead, and a worker records it.");
  const billing = await afterServerError(t, "500 late");
  await stripeClient(billing.provider.port, "operator").paymentIntents.cancel("pi_1");
  await billing.settle();
  assert.deepEqual(await billing.statuses(), ["canceled"]);
  await billing.assertBooksAgree();
});
