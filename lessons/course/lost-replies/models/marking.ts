import { clients, resource } from "fencepost";

const ledger = resource({ balance: 0 });
const redis = resource({ mark: 0 });
const ROW = "balance";

async function adjust(amount: number) {
  // The lock is left out here.
  const mark = await redis.read("mark");
  if (mark.value === 1) return;
  const old = await ledger.read(ROW);
  await ledger.write(ROW,
    old.value + amount);
  await redis.write("mark", 1);
}

clients({ A: () => adjust(20) });
