import { SECONDS, clients, lease, provider, row, rule } from "fencepost";

const lock = lease();
const invoice = row({ paid: false });
const stripe = provider();
const TTL = 30 * SECONDS;

async function bill() {
  const token = await lock.acquire(TTL);
  try {
    const { paid } =
      await invoice.read();
    if (paid) return;
    // Throws if it is paid by now.
    await invoice.write({ paid: true },
      { where: { paid: false } });
    await stripe.charge(49);
  } finally {
    await lock.release(token);
  }
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.paid, atEnd: true });
