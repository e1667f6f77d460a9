import { MINUTES, clients, lease, resource, rule } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 100 });
const ROW = "balance";
const TTL = 30 * MINUTES;

async function charge() {
  const token = await lock.acquire(TTL);
  const old = await ledger.read(ROW,
    { token });
  while (true) try {
    await ledger.write(ROW,
      old.value - 30, { token,
      key: crypto.randomUUID(),
      operation: "charge" });
    break;
  } catch (error: any) {
    if (error.code !== "timeout")
      throw error; // A starts over.
  }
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

clients({ A: charge });
clients({ B: deposit }, { retry: false });
rule("No update is applied twice", () => ledger.balance >= 70);
