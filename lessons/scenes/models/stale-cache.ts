// A cache keeps an old price
// A reader fills the cache after a miss, and a writer clears it.
import { clients, row, rule } from "fencepost";

const db = row({ price: 10 });
const cache = row({ price: 0 });

async function getPrice() {
  const hit = await cache.read();
  if (hit.price !== 0) return;
  const { price } = await db.read();
  await cache.write({ price });
}

async function setPrice() {
  await db.write({ price: 20 });
  await cache.write({ price: 0 });
}

clients({ Reader: getPrice, Writer: setPrice });
rule("No stale price", () => cache.price === 0 || cache.price === db.price, { atEnd: true });
