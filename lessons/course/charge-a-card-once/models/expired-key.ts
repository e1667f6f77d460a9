import { clients, provider, row, rule } from "fencepost";

const invoice = row({ paid: false, id: null as number | null });
const stripe = provider();
const key = "invoice-7";

async function bill() {
  const { paid } = await invoice.read();
  if (paid) return;
  await stripe.charge(49, { key });
  await invoice.write({ paid: true });
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.paid, atEnd: true });
rule("The invoice gets paid", () => invoice.paid, { atEnd: true });
