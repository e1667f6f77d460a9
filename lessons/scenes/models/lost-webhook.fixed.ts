// A webhook is recorded, but never handled
// The credit has an idempotency key, and comes before the record.
import { clients, counter, row, rule } from "fencepost";

const event = row({ id: "evt_1" }, { exists: false });
const user = counter({ credits: 0 });

async function onWebhook() {
  if ((await event.find()) !== null) return;
  await user.add("credits", 100, { key: "evt_1" });
  await event.insert({ id: "evt_1" });
}

clients({ A: onWebhook, B: onWebhook });
rule("Credited once", () => user.credits === 100, { atEnd: true });
