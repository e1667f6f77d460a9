import { SECONDS, clients, lease, resource } from "fencepost";

const jobLock = lease();
const lock = jobLock;
const ledger = resource({ balance: 0 }, { fenced: true });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
  const token = await lock.acquire(TTL);
  try {
    await ledger.claim(token);
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount, { token });
  } catch {
    // The queue never hears of it.
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust(20) });
