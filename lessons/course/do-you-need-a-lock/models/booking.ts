import { clients, database, rule } from "fencepost";

const sql = database(`
  CREATE TABLE rooms (id integer PRIMARY KEY);
  CREATE TABLE bookings (room integer, starts integer, ends integer);
  INSERT INTO rooms VALUES (1)`);

async function book(room: number,
    from: number, to: number) {
  return sql.begin(async (tx) => {
    const clashes = await tx`
      SELECT room FROM bookings
      WHERE room = ${room}
        AND starts < ${to}
        AND ends > ${from}
      FOR UPDATE`;
    if (clashes.count) return "taken";
    await tx`
      INSERT INTO bookings
      VALUES (${room}, ${from}, ${to})`;
    return "booked";
  });
}

clients({ A: () => book(1, 9, 11), B: () => book(1, 10, 12) });
const bookingsAt10 = () => sql.value`SELECT count(*) FROM bookings WHERE starts <= 10 AND ends > 10`;
rule("No two bookings overlap", () => bookingsAt10() <= 1);
rule("The room gets booked", () => bookingsAt10() >= 1, { atEnd: true });
