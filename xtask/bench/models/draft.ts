// The stored-draft design of the lesson on double charges. draft.pml is the same design for SPIN.
import { clients, faults, provider, row, rule } from "fencepost";

const invoice = row({ paid: false, id: null as number | null });
const stripe = provider();

async function bill() {
  let { id } = await invoice.read();
  if (id === null) {
    id = await stripe.create(49);
    await invoice.write({ id }, { where: { id: null } });
  }
  const draft = await stripe.retrieve(id);
  if (draft.status === "requires_confirmation") await stripe.confirm(id);
  await invoice.write({ paid: true });
}

clients({ A: bill, B: bill });
faults(["lost-message", "crash"]);
rule("One charge per invoice", () => stripe.charged <= 49);
rule("Paid means charged", () => stripe.charged >= 49, { when: () => invoice.paid, atEnd: true });
