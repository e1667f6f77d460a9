import { clients, resource } from "fencepost";

// The script stores the opening balance.
const row = resource({ balance: 0 });

async function adjust(amount: number) {
  const { value, version } =
    await row.read("balance");
  // Throws if the version has changed,
  // and the job then runs again.
  await row.write("balance",
    value + amount, { version });
}

clients({ A: () => adjust(-60), B: () => adjust(-30) });
