import { SECONDS, clients, faults, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
  const token = await lock.acquire(TTL);
  try {
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount, { token });
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust(-60), B: () => adjust(-30) });
faults(["pause"]);
rule("Both purchases are charged", () => ledger.balance === 10, { atEnd: true });
