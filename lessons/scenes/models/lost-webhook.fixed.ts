// A webhook is recorded, but never handled
// One transaction commits the record and the credit together.
import { clients, database, rule } from "fencepost";

const sql = database(`
  CREATE TABLE events (id text PRIMARY KEY);
  CREATE TABLE users (id text PRIMARY KEY, credits integer);
  INSERT INTO users VALUES ('ada', 0)`);

async function onWebhook(id: string, user: string) {
  await sql.begin(async (tx) => {
    const { count } = await tx`INSERT INTO events VALUES (${id}) ON CONFLICT DO NOTHING`;
    if (count === 0) return;
    await tx`UPDATE users SET credits = credits + 100 WHERE id = ${user}`;
  });
}

const deliver = async () => onWebhook("evt_1", "ada");
clients({ A: deliver, B: deliver });
rule("Credited once", () => sql.value`SELECT sum(credits) FROM users` === 100, { atEnd: true });
