// A webhook is recorded, but never handled
// The handler records each event first, so that it can skip a redelivery.
import { clients, database, rule } from "fencepost";

const sql = database(`
  CREATE TABLE events (id text PRIMARY KEY);
  CREATE TABLE users (id text PRIMARY KEY, credits integer);
  INSERT INTO users VALUES ('ada', 0)`);

async function onWebhook(id: string, user: string) {
  const { count } = await sql`INSERT INTO events VALUES (${id}) ON CONFLICT DO NOTHING`;
  if (count === 0) return;
  await sql`UPDATE users SET credits = credits + 100 WHERE id = ${user}`;
}

const deliver = async () => onWebhook("evt_1", "ada");
clients({ A: deliver, B: deliver });
rule("Credited once", () => sql.value`SELECT sum(credits) FROM users` === 100, { atEnd: true });
