// A redelivered message takes stock twice
// A queue consumer checks its order and takes stock, in one transaction.
import { clients, database, rule } from "fencepost";

const sql = database(`
  CREATE TABLE orders (id integer PRIMARY KEY, status text);
  CREATE TABLE stock (sku text PRIMARY KEY, units integer);
  INSERT INTO orders VALUES (7, 'new');
  INSERT INTO stock VALUES ('mug', 10)`);

async function fulfill(id: number, sku: string) {
  await sql.begin(async (tx) => {
    const [order] = await tx`SELECT status FROM orders WHERE id = ${id}`;
    if (order.status !== "new") return;
    await tx`UPDATE orders SET status = 'done' WHERE id = ${id}`;
    await tx`UPDATE stock SET units = units - 1 WHERE sku = ${sku}`;
  });
}

// The queue gives one message to two consumers, and again after each failure.
const consume = async () => fulfill(7, "mug");
clients({ A: consume, B: consume });
rule("Stock falls once", () => sql.value`SELECT sum(units) FROM stock` === 9, { atEnd: true });
