import { clients, resource } from "fencepost";

// The script stores the opening balance.
const ledger = resource({ balance: 0 });

async function adjust(amount: number) {
  const { value, version } =
    await ledger.read("balance");
  // Throws if the version has changed,
  // and the job then runs again.
  await ledger.write("balance",
    value + amount, { version });
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
