import { MINUTES, SECONDS, cache, clients, database, lease, provider, sleep } from "fencepost";

type Id = string;

const sql = database(`
  CREATE TABLE locks (name text PRIMARY KEY, until timestamptz);
  INSERT INTO locks VALUES ('report', now());
  CREATE TABLE accounts (id text PRIMARY KEY, balance integer, token bigint);
  INSERT INTO accounts VALUES ('ada', 100, 0);
  CREATE TABLE invoices (id text PRIMARY KEY, sent boolean, token bigint);
  INSERT INTO invoices VALUES ('invoice-7', false, 0);
  CREATE TABLE stock (id text PRIMARY KEY, units integer);
  INSERT INTO stock VALUES ('mug', 100)`);
const builder = provider();
const lock = lease();
const mutex = lease();
const mailer = provider();
const redis = cache();
const TTL = 30 * SECONDS;

const compute = (balance: number, n: number) => balance + n;

async function buildReport() {
  const lock = await sql`
    UPDATE locks SET until =
      now() + interval '30 seconds'
    WHERE name = 'report'
      AND until <= now()`;
  if (lock.count === 0) return;
  await build();
}

async function build() {
  await builder.call("start");
  await sleep(5 * MINUTES);
  await builder.call("finish");
}

export async function adjust(id: Id, n: number) {
  const token = await lock.acquire(TTL);
  const [row] = await sql`
    UPDATE accounts SET token = ${token}
    WHERE id = ${id}
      AND token <= ${token}
    RETURNING balance`;
  if (!row) return "fenced";
  const next = compute(row.balance, n);
  const { count } = await sql`
    UPDATE accounts SET balance = ${next}
    WHERE id = ${id}
      AND token = ${token}`;
  return count ? "done" : "fenced";
}

export async function remind(id: Id) {
  const token = await mutex.acquire(TTL);
  const claim = await sql`
    UPDATE invoices SET token = ${token}
    WHERE id = ${id} AND NOT sent
      AND token <= ${token}`;
  if (claim.count === 0) return;
  await mailer.call("send");
  await sql`
    UPDATE invoices SET sent = true
    WHERE id = ${id}
      AND token = ${token}`;
}

export async function stock(id: Id, n: number) {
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

clients({ A: buildReport, B: buildReport });

// The script reads these as `sql.query-1` and `sql.query-2`.
export const balance = () => sql.value`SELECT sum(balance) FROM accounts`;
export const units = () => sql.value`SELECT sum(units) FROM stock`;
