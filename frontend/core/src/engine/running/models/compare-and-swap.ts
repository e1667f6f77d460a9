import { SECONDS, clients, lease, resource } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 0 });
const ROW = "balance";

async function adjust(n: number, ttl: number) {
  const me = await lock.acquire(ttl);
  try {
    const old = await ledger.read(ROW);
    await ledger.write(ROW, old.value + n,
      { version: old.version });
  } finally {
    try { await lock.release(me); } catch {}
  }
}

const TTL = 30 * SECONDS;
clients({ A: () => adjust(-5, TTL), B: () => adjust(20, TTL) });
