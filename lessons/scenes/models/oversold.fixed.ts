// The last item sells twice
// One statement checks the stock and takes one.
import { clients, row, rule } from "fencepost";

const item = row({ stock: 1 });

async function checkout() {
  const { stock } = await item.read();
  if (stock < 1) return;
  await item.add({ stock: -1 }, { where: { stock: { gte: 1 } } });
}

clients({ A: checkout, B: checkout }, { retry: false });
rule("Stock is never negative", () => item.stock >= 0);
