import { clients, counter, faults, row, rule } from "fencepost";

const alice = counter({ balance: 100 });
// Bob's side of this one transfer.
const bob = row({ open: true, credit: 0, canceled: false });

async function transfer() {
  await alice.add("balance", -30,
    { key: "t-out" });
  try {
    await bob.write({ credit: 30 },
      { where: { open: true } });
  } catch {
    const { credit } = await bob.read();
    if (credit > 0) return;
    await alice.add("balance", 30,
      { key: "t-back" });
  }
}

async function closeAccount() {
  await bob.write({ open: false });
}

clients({ App: transfer, Bank: closeAccount });
faults(["lost-message", "crash"]);
rule("No money is lost or created", () => alice.balance + bob.credit === 100, { atEnd: true });
