import { SECONDS, clients, lease, resource } from "fencepost";

const jobLock = lease();
const lock = jobLock;
// The script stores the opening balance.
const ledger = resource({ balance: 0 });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
  const me = await lock.acquire(TTL);
  try {
    const old = await ledger.read(ROW);
    // Throws if the lease is gone.
    await lock.renew(me, TTL);
    await ledger.write(ROW,
      old.value + amount);
  } finally {
    await lock.release(me);
  }
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
