import { clients, counter } from "fencepost";

const ledger = counter({ balance: 0 });

async function adjust(n: number, key: string) {
  await ledger.add("balance", n, { key });
}

clients({ A: () => adjust(-5, "a1"), B: () => adjust(20, "b1") });
