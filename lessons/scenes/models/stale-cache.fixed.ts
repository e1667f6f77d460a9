// A cache keeps an old price
// Clearing starts a new generation, and a fill from an older one fails.
import { clients, row, rule } from "fencepost";

const db = row({ price: 10 });
const cache = row({ price: 0, generation: "" });

async function getPrice() {
  const hit = await cache.read();
  if (hit.price !== 0) return;
  const { price } = await db.read();
  await cache.write({ price }, { where: { generation: hit.generation } });
}

async function setPrice() {
  await db.write({ price: 20 });
  await cache.write({ price: 0, generation: crypto.randomUUID() });
}

clients({ Reader: getPrice, Writer: setPrice });
rule("No stale price", () => cache.price === 0 || cache.price === db.price, { atEnd: true });
