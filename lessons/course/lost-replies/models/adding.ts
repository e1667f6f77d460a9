import { clients, counter } from "fencepost";

const wallet = counter({ balance: 0 });

async function adjust(amount: number) {
  await wallet.add("balance", amount);
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
