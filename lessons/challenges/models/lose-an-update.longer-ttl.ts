import { MINUTES, clients, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * MINUTES;

const charge = async () => adjust(-5);
const deposit = async () => adjust(20);

async function adjust(amount: number) {
  const token =
    await lock.acquire(2 * TTL);
  const old = await ledger.read(ROW);
  await ledger.write(ROW,
    old.value + amount);
  await lock.release(token);
}

clients({ A: charge, B: deposit }, { retry: false });
// The opening balance is revision 1, so both updates have been written at revision 3.
rule("B's deposit survives", () => ledger.balance >= 115, { when: () => ledger.revision === 3 });
