// One attempt at each recipe's operation. `run` returns an outcome or throws, and `effect` is what a success must
// do to the money. A program with `rejections` may also end in one of those, which must move nothing.

import { MUG_PRICE, STOCK } from "./world.mjs";

export const add = async (balance, amount) => balance + amount;

/** A program that changes the shop's balance with `change(recipes, clients, operation)`. */
export const adjusting = (name, change) => ({
  name,
  change,
  run: (world, clients, { id, amount }) => change(world.recipes, clients, { account: world.shop, id, amount }),
  effect: (amount) => ({ shop: amount }),
});

export const ADJUST = adjusting("adjust", (recipes, { db }, operation) => recipes.adjust(db, operation));
export const SWAP = adjusting("compareAndSwap", (recipes, { db }, operation, compute = add) =>
  recipes.compareAndSwap(db, operation, compute),
);
export const LEASE = adjusting("adjustWithLease", (recipes, { db }, operation, compute = add) =>
  recipes.adjustWithLease(db, operation, compute),
);
export const REDIS = adjusting("adjustWithRedis", (recipes, clients, operation, compute = add) =>
  recipes.adjustWithRedis(clients, operation, compute),
);

export const OBJECT = {
  ...adjusting("the Durable Object", (_, { worker }, operation) => worker(operation)),
  effect: (amount) => ({ object: amount }),
};

const transferring = (name, amount) => ({
  name,
  rejections: ["rejected"],
  run: ({ recipes, shop, other }, { db }, { id }) => recipes.transfer(db, { from: shop, to: other, id, amount }),
  effect: () => ({ shop: -amount, other: amount }),
});

/** The shop can afford one of these, but not two. */
export const TRANSFER = transferring("transfer", 60);
/** The shop can afford this only after another program's deposit. */
export const LARGE_TRANSFER = transferring("a transfer that needs a deposit", 104);

const buying = (name, payer, quantity) => ({
  name,
  rejections: ["out_of_stock", "insufficient_funds"],
  async run(world, { db }, { id }) {
    const request = { account: world[payer], id, items: { [world.mug]: quantity } };
    return (await world.recipes.purchase(db, request)).outcome;
  },
  effect: () => ({ [payer]: -quantity * MUG_PRICE, mugs: -quantity }),
});

/** The stock covers only one of these two, and the shop can't afford a transfer as well. */
export const PURCHASE = buying("purchase", "shop", 3);
export const RIVAL_PURCHASE = buying("another account's purchase", "other", 3);
/** The shop can afford this only after another program's deposit. */
export const LARGE_PURCHASE = buying("a purchase that needs a deposit", "shop", 4);

/** A deposit whose caller is also the outbox's sender, and reports its outcome once the message is marked as sent. */
export const MESSAGE = {
  name: "a deposit with a message",
  async run(world, { db, notify }, { id, amount }) {
    const outcome = await world.recipes.adjustAndEnqueue(db, { account: world.shop, id, amount });
    await world.recipes.sendNextMessage(db, notify);
    const unsent = await world.db.query("SELECT FROM messages WHERE id = $1 AND sent_at IS NULL", [id]);
    if (unsent.rowCount > 0) throw new Error("The message is not sent yet.");
    return outcome;
  },
  effect: (amount) => ({ shop: amount, announced: amount }),
};

/** The programs that the pages say can share an account. */
export const MIXABLE = [ADJUST, TRANSFER, LARGE_TRANSFER, PURCHASE, SWAP, LEASE, REDIS, MESSAGE];

/** The same program, in a caller that first creates the rows. */
export const fromMissingRows = (program) => ({
  ...program,
  isMissing: true,
  async run(world, clients, operation) {
    const { recipes, shop, other } = world;
    for (const account of [shop, other]) await recipes.openAccount(clients.db, account);
    if (program === PURCHASE) await recipes.addProduct(clients.db, { id: world.mug, price: MUG_PRICE, stock: STOCK });
    return program.run(world, clients, operation);
  },
});
