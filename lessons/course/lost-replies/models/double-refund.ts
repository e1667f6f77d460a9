import { SECONDS, clients, faults, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(amount: number) {
  const token = await lock.acquire(TTL);
  try {
    await ledger.claim(token);
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount, { token });
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust(20) });
faults(["lost-message", "crash"]);
rule("One refund", () => ledger.balance <= 120);
rule("The refund is paid", () => ledger.balance === 120, { atEnd: true });
