import { SECONDS, clients, lease, resource, rule } from "fencepost";

const jobLock = lease();
const lock = jobLock;
const ledger = resource({ balance: 0 }, { fenced: true });
const ROW = "balance";
const TTL = 30 * SECONDS;

async function adjust(id: string,
  amount: number) {
  const operation = `add ${amount}`;
  const token = await lock.acquire(TTL);
  try {
    await ledger.claim(token);
    const old = await ledger.read(ROW);
    await ledger.write(ROW,
      old.value + amount,
      { token, key: id, operation });
  } finally {
    await lock.release(token);
  }
}

clients({ A: () => adjust("refund-7", 20) });
rule("One refund", () => ledger.balance <= 120);
rule("The refund is paid", () => ledger.balance >= 120, { atEnd: true });
