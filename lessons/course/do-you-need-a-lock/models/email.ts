import { SECONDS, clients, database, faults, lease, provider, rule } from "fencepost";

type Id = string;

const sql = database(`
  CREATE TABLE invoices (id text PRIMARY KEY, sent boolean, token bigint);
  INSERT INTO invoices VALUES ('invoice-7', false, 0)`);
const mutex = lease();
const mailer = provider();
const TTL = 30 * SECONDS;

async function remind(id: Id) {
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

clients({ A: () => remind("invoice-7"), B: () => remind("invoice-7") });
faults(["pause", "crash"]);
rule("No reminder is sent twice", () => mailer.send <= 1);
rule("The invoice is marked", () => sql.value`SELECT count(*) FROM invoices WHERE sent` === 1, { atEnd: true });
