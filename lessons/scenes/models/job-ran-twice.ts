// A job ran twice
// Two workers bill one invoice, under a lock.
import { SECONDS, clients, lockServer, provider, row, rule } from "fencepost";

const redis = lockServer();
const invoice = row({ status: "unpaid" });
const stripe = provider();

async function bill() {
  await redis.lock(30 * SECONDS);
  try {
    const { status } = await invoice.read();
    if (status === "paid") return;
    await stripe.charge(49);
    await invoice.write({ status: "paid" });
  } finally {
    await redis.unlock();
  }
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
