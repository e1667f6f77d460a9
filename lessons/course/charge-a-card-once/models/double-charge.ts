import { SECONDS, clients, faults, lease, provider, row, rule } from "fencepost";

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
    await stripe.charge(49);
    await invoice.write({ paid: true });
  } finally {
    await lock.release(token);
  }
}

clients({ A: bill, B: bill });
faults(["pause", "lost-message", "crash"]);
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.paid, atEnd: true });
rule("The invoice gets paid", () => invoice.paid, { atEnd: true });
