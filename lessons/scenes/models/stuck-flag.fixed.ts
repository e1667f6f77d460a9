// A lock is never released
// A lease expires. Workers can then overlap, so the work is idempotent.
import { SECONDS, clients, lease, row, rule } from "fencepost";

const lock = lease();
const report = row({ isBuilt: false });

async function build() {
  const token = await lock.acquire(30 * SECONDS);
  try {
    await report.write({ isBuilt: true });
  } finally {
    await lock.release(token);
  }
}

clients({ A: build, B: build });
rule("The report gets built", () => report.isBuilt, { atEnd: true });
