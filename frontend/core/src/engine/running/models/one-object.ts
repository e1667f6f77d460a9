import { clients, counter } from "fencepost";

const ledger = counter({ balance: 0 });

async function adjust(n: number) {
  await ledger.add("balance", n);
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
