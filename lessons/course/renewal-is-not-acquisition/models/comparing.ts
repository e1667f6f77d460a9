import { SECONDS, clients, faults, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
  let token = await lock.acquire(TTL);
  try {
    const old = await ledger.read(ROW,
      { token });
    token = await lock.renew(token, TTL);
    // Throws if the mark is higher.
    await ledger.read(ROW, { token });
    await ledger.write(ROW,
      old.value + amount, { token });
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust(-5), B: () => adjust(20) });
faults(["pause"]);
rule("Both updates count", () => ledger.balance === 115, { atEnd: true });
