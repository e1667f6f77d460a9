// A webhook is recorded, but never handled
// The handler records each event first, so that it can skip a redelivery.
import { clients, counter, row, rule } from "fencepost";

const event = row({ id: "evt_1" }, { exists: false });
const user = counter({ credits: 0 });

async function onWebhook() {
  if ((await event.find()) !== null) return;
  await event.insert({ id: "evt_1" });
  await user.add("credits", 100);
}

clients({ A: onWebhook, B: onWebhook });
rule("Credited once", () => user.credits === 100, { atEnd: true });
