import { SECONDS, clients, lease, resource } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 0 }, { fenced: true });
const ROW = "balance";
const TTL = 30 * SECONDS;
const refundId = "refund-7";

async function adjust(amount: number) {
  const operation = `add ${amount}`;
  const token = await lock.acquire(TTL);
  try {
    await ledger.claim(token);
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount, { token,
        key: refundId, operation });
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust(20) });
