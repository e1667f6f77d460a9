import { MINUTES, clients, lease, resource } from "fencepost";

const jobLock = lease();
const lock = jobLock;
// The script stores the opening balance.
const ledger = resource({ balance: 0 });
const ROW = "balance";

async function adjust(amount: number) {
  const TTL = 5 * MINUTES;
  const me = await lock.acquire(TTL);
  try {
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount);
  } finally {
    await lock.release(me);
  }
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
