// A job ran twice
// Every worker confirms the one draft whose ID was stored first.
import { clients, provider, row, rule } from "fencepost";

const invoice = row({ status: "unpaid", payment: null as number | null });
const stripe = provider();

async function bill() {
  let { payment } = await invoice.read();
  if (payment === null) {
    payment = await stripe.create(49);
    await invoice.write({ payment }, { where: { payment: null } });
  }
  let draft = await stripe.retrieve(payment);
  if (draft.status === "requires_confirmation") draft = await stripe.confirm(payment);
  if (draft.status !== "succeeded") throw new Error(draft.status);
  await invoice.write({ status: "paid" });
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
