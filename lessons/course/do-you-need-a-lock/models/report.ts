import { MINUTES, clients, database, faults, provider, rule, sleep } from "fencepost";

const sql = database(`
  CREATE TABLE locks (name text PRIMARY KEY, until timestamptz);
  INSERT INTO locks VALUES ('report', now())`);
const builder = provider();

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

clients({ A: buildReport, B: buildReport });
faults([]);
rule("One build at a time", () => builder.start - builder.finish <= 1);
rule("The report gets built", () => builder.finish >= 1, { atEnd: true });
