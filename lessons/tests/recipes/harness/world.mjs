// One test's tables, clients and mock services.

import { importRecipes } from "./files.mjs";
import { startReceiver } from "./services.mjs";

/** The price and the stock of the product that `World.reset` creates. */
export const [MUG_PRICE, STOCK] = [26, 5];

let lastId = 0;

export class World {
  /** `edits` changes the recipes, `tables` replaces their schema, and `worker` runs the Durable Object. */
  static async create(t, stores, { edits, tables, worker } = {}) {
    const [recipes, receiver] = [await importRecipes(edits), await startReceiver()];
    t.after(() => receiver.stop());
    const world = Object.assign(new World(), { recipes, receiver, worker, schema: `world_${++lastId}` });
    const addresses = {
      db: stores.postgres.url,
      redis: stores.redis.path,
      receiver: receiver.port,
    };
    world.clients = world.connect(t, addresses);
    world.db = world.clients.db;
    await world.db.query(
      `CREATE SCHEMA ${world.schema}; ${tables ?? recipes.SCHEMA};
       ${recipes.SHOP_SCHEMA} ${recipes.MESSAGES_SCHEMA}`,
    );
    await world.reset();
    return world;
  }

  /** Creates the clients that the recipes recommend. */
  connect(t, addresses) {
    const db = this.recipes.createPool(
      `${addresses.db}?options=-csearch_path=${this.schema}&application_name=${this.schema}`,
    );
    const redis = this.recipes.createRedis(addresses.redis);
    t.after(() => Promise.all([db.end(), redis.disconnect()]));
    const post = (url, body) => fetch(url, { method: "POST", body: JSON.stringify(body) });
    return {
      db,
      redis,
      // This ignores the signal, so that the recipe's own timeout is tested.
      notify: (message) => this.recipes.postTo(`http://127.0.0.1:${addresses.receiver}`)(message),
      worker: async (operation) => (await (await post(this.worker.url, operation)).json()).outcome,
    };
  }

  /** Switches to two new accounts with 100 each and a product, or to rows that don't exist yet. */
  async reset({ isMissing = false } = {}) {
    const id = ++lastId;
    Object.assign(this, { shop: `shop-${id}`, other: `other-${id}`, mug: `mug-${id}` });
    this.opening = isMissing ? 0 : 100;
    this.receiver.accepted.clear();
    if (isMissing) return;
    await this.db.query(
      `INSERT INTO accounts VALUES ('${this.shop}', 100), ('${this.other}', 100);
       INSERT INTO products VALUES ('${this.mug}', ${MUG_PRICE}, ${STOCK})`,
    );
  }

  /** Moves every stored deadline as if this much time had passed. The default outlasts each TTL, timeout and delay. */
  async passTime(seconds = 31) {
    const passed = `interval '${seconds} seconds'`;
    const shorten = `
      local left = redis.call("PTTL", KEYS[1])
      if left > 0 then redis.call("PEXPIRE", KEYS[1], left - ARGV[1]) end`;
    await Promise.all([
      this.db.query(
        `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
         WHERE application_name = '${this.schema}' AND state = 'idle in transaction';
         UPDATE leases SET until = until - ${passed} WHERE account = '${this.shop}';
         UPDATE messages SET due_at = due_at - ${passed} WHERE sent_at IS NULL`,
      ),
      this.clients.redis.eval(shorten, 1, `lock:${this.shop}`, seconds * 1000),
    ]);
  }

  /** How much each balance has changed. It doesn't use the recipes' own records. */
  async observe() {
    const { rows } = await this.db.query(
      `SELECT (SELECT balance FROM accounts WHERE id = $1) AS shop,
              (SELECT balance FROM accounts WHERE id = $2) AS other,
              (SELECT stock FROM products WHERE id = $3)`,
      [this.shop, this.other, this.mug],
    );
    const { shop, other, stock } = rows[0];
    const object = this.worker && (await (await fetch(`${this.worker.url}?account=${this.shop}`)).json());
    const money = {
      shop: shop - this.opening,
      other: other - this.opening,
      announced: this.receiver.accepted.values().reduce((total, { amount }) => total + amount, 0),
      object: object?.balance ?? 0,
      mugs: (stock ?? STOCK) - STOCK,
    };
    return { money };
  }
}
