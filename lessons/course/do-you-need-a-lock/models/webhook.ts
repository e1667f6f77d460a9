import { clients, database } from "fencepost";

type Id = string;

const sql = database(`
  CREATE TABLE deposits (id text PRIMARY KEY);
  CREATE TABLE accounts (id text PRIMARY KEY, balance integer);
  INSERT INTO accounts VALUES ('ada', 0)`);

async function onDeposit(id: Id,
    account: Id, amount: number) {
  await sql.begin(async (tx) => {
    const { count } = await tx`
      INSERT INTO deposits (id)
      VALUES (${id})
      ON CONFLICT DO NOTHING`;
    if (count === 0) return;
    await tx`
      UPDATE accounts
      SET balance = balance + ${amount}
      WHERE id = ${account}`;
  });
}

clients({ A: () => onDeposit("deposit-1", "ada", 20), B: () => onDeposit("deposit-1", "ada", 20) });

// The script reads this as `sql.query-1`.
export const balance = () => sql.value`SELECT sum(balance) FROM accounts`;
