import { SECONDS, clients, faults, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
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
faults(["pause"]);
rule("B's $20 is never lost", () => ledger.balance === 115 || ledger.balance === 120, { atEnd: true });
// The opening balance counts as a write.
rule("Both calls write", () => ledger.revision >= 3, { atEnd: true });
