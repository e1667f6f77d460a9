import { SECONDS, clients, lease, provider, row, rule } from "fencepost";

const lock = lease();
const invoice = row({ status: "unpaid" });
const stripe = provider();

async function bill(): Promise<void> {
  const token = await lock.acquire(30 * SECONDS);
  try {
    const { status } = await invoice.read();
    if (status === "paid") return;
    await stripe.charge(49);
    await invoice.write({ status: "paid" });
  } finally {
    await lock.release(token);
  }
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.status === "paid", atEnd: true });
