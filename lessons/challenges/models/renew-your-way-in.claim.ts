import { MINUTES, clients, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * MINUTES;

async function charge() {
  let token = await lock.acquire(TTL);
  const old = await ledger.read(ROW,
    { token });
  token = await lock.renew(token, TTL);
  await ledger.claim(token);
  await ledger.write(ROW,
    old.value - 5, { token });
  await lock.release(token);
}

async function deposit() {
  const token = await lock.acquire(TTL);
  const old = await ledger.read(ROW,
    { token });
  await ledger.write(ROW,
    old.value + 20, { token });
  await lock.release(token);
}

clients({ A: charge, B: deposit }, { retry: false });
// The opening balance is revision 1, so both updates have been written at revision 3.
rule("No update is lost", () => ledger.balance === 115, { when: () => ledger.revision === 3 });
