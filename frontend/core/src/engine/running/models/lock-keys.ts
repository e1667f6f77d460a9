import { SECONDS, clients, lease, resource } from "fencepost";

const lock = lease();
const ledger = resource({ balance: 0 });
const ROW = "balance";

async function adjust(n: number, ttl: number,
  key: string) {
  const me = await lock.acquire(ttl);
  try {
    const old = await ledger.read(ROW);
    for (;;) {
      try {
        await ledger.write(ROW,
          old.value + n, { key });
        break;
      } catch (e: any) {
        if (e.code !== "timeout") throw e;
      }
    }
  } finally {
    try { await lock.release(me); } catch {}
  }
}

const TTL = 30 * SECONDS;
clients({ A: () => adjust(-5, TTL, "a1"), B: () => adjust(20, TTL, "b1") });
