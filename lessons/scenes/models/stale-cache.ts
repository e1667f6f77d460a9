// A cache keeps an old price
// A reader fills Redis after a miss, and a writer deletes the key.
import { assert, cache, clients, database, row } from "fencepost";

const sql = database(`
  CREATE TABLE items (id text PRIMARY KEY, price integer, version integer);
  INSERT INTO items VALUES ('mug', 10, 1)`);
const redis = cache();
const change = row({ isDone: false });

async function getPrice(id: string) {
  const key = `price:${id}`;
  const hit = await redis.get(key);
  if (hit !== null) return Number(hit);
  const [{ price }] = await sql`SELECT price FROM items WHERE id = ${id}`;
  await redis.set(key, price, "EX", 300);
  return price;
}

async function setPrice() {
  await sql`UPDATE items SET price = 20 WHERE id = 'mug'`;
  await redis.del("price:mug");
  await change.write({ isDone: true });
}

async function browse() {
  await getPrice("mug");
  const { isDone } = await change.read();
  if (isDone) assert((await getPrice("mug")) === 20, "No stale price");
}

clients({ Reader: browse, Writer: setPrice });
