import { clients, provider, row, rule } from "fencepost";

const invoice = row({ paid: false, id: null as number | null });
const stripe = provider();
const WAITING = "requires_confirmation";

async function bill() {
  let { id } = await invoice.read();
  if (id === null) {
    id = await stripe.create(49);
    // Throws if an ID is stored by now.
    await invoice.write({ id },
      { where: { id: null } });
  }
  let draft = await stripe.retrieve(id);
  if (draft.status === WAITING)
    draft = await stripe.confirm(id);
  if (draft.status !== "succeeded")
    throw new Error(draft.status);
  await invoice.write({ paid: true });
}

clients({ A: bill, B: bill });
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.paid, atEnd: true });
