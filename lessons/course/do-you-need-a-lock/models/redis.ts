import { cache, clients, database, faults, rule } from "fencepost";

type Id = string;

const sql = database(`
  CREATE TABLE stock (id text PRIMARY KEY, units integer);
  INSERT INTO stock VALUES ('mug', 100)`);
const redis = cache();

async function stock(id: Id, n: number) {
  const key = `lock:${id}`;
  const me = crypto.randomUUID();
  const ok = await redis.set(
    key, me, "EX", 30, "NX");
  if (!ok) throw new Error("busy");
  const [{ units }] = await sql`
    SELECT units FROM stock
    WHERE id = ${id}`;
  await sql`
    UPDATE stock SET units = ${units + n}
    WHERE id = ${id}`;
  await redis.delIfEqual(key, me);
}

clients({ A: () => stock("mug", 5), B: () => stock("mug", 20) });
faults(["pause", "eviction"]);
rule("No update is lost", () => sql.value`SELECT sum(units) FROM stock` === 125, { atEnd: true });
