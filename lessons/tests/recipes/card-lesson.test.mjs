// Runs the last function of the lesson on double charges, as printed, through Stripe's SDK against the mock.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { compile, listing } from "./harness/sql.mjs";
import { MockStripe, stripeClient } from "./harness/stripe.mjs";

const LESSON = "charge-a-card-once";
const ADVICE =
  "Stripe rejects a second confirmation, and a first may not finish the payment, so look up the draft, confirm it only if it is waiting, and mark the invoice only once it has succeeded.";

/** An unpaid invoice for this card. `bill` runs the job once, and `books` says whether it is paid and how often. */
async function startJob(t, card) {
  assertSays(`course/${LESSON}/text.md`, ADVICE);
  const provider = await MockStripe.start(t);
  const { paymentIntents } = stripeClient(provider.port, "job", { maxNetworkRetries: 0 });
  const terms = { currency: "usd", customer: "customer", payment_method: card };
  const stripe = {
    create: async (dollars) => (await paymentIntents.create({ amount: 100 * dollars, ...terms })).id,
    retrieve: (id) => paymentIntents.retrieve(id),
    confirm: (id) => paymentIntents.confirm(id),
  };
  const row = { id: null, paid: false };
  const invoice = {
    read: () => ({ ...row }),
    write(values, { where = {} } = {}) {
      if (Object.entries(where).some(([column, value]) => row[column] !== value)) throw new Error("unmatched");
      Object.assign(row, values);
    },
  };
  const bill = compile(listing(LESSON, "stored"), { stripe, invoice, WAITING: "requires_confirmation" });
  const books = () => ({ isPaid: row.paid, nCharges: provider.chargesOf("customer").length });
  return { provider, bill, books };
}

const [PAID, UNPAID] = [
  { isPaid: true, nCharges: 1 },
  { isPaid: false, nCharges: 0 },
];

for (const action of ["create", "retrieve", "confirm"]) {
  for (const fault of ["lost request", "lost response", "500 before", "500 after", "500 late"]) {
    test(`after "${fault}" at ${action}, a retry three days later leaves one charge and a paid invoice`, async (t) => {
      const { provider, bill, books } = await startJob(t, "pm_good");
      provider.onRequest = (call) => (call.action === action ? fault : undefined);
      await assert.rejects(bill());
      provider.onRequest = () => {};
      provider.keys.clear();
      await bill();
      provider.finishWork();
      assert.deepEqual(books(), PAID);
    });
  }
}

test("two clients that both find no ID charge one draft", async (t) => {
  const { provider, bill, books } = await startJob(t, "pm_good");
  await Promise.allSettled([bill(), bill()]);
  await bill();
  assert.deepEqual([provider.intents.size, books()], [2, PAID]);
});

for (const card of ["pm_slow", "pm_3ds", "pm_declined"]) {
  test(`the invoice stays unpaid until the payment with ${card} has succeeded`, async (t) => {
    const { provider, bill, books } = await startJob(t, card);
    for (let n = 0; n < 2; n += 1) await assert.rejects(bill());
    assert.deepEqual(books(), UNPAID);
    provider.finishWork();
    provider.letCustomersPay();
    await bill();
    assert.deepEqual(books(), PAID);
    assert.equal(provider.requests.filter(({ action }) => action === "confirm").length, 1);
  });
}
