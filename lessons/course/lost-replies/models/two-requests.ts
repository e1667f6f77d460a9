import { clients, resource } from "fencepost";

const ledger = resource({ balance: 0 });
const ROW = "balance";

async function adjust(amount: number) {
  const old = await ledger.read(ROW);
  await ledger.write(ROW,
    old.value + amount);
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
