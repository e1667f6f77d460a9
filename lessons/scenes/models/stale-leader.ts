// An old leader overwrites the new one
// Each leader publishes a file with its term, which is its lease's token.
import { SECONDS, assert, clients, lease, row } from "fencepost";

const leader = lease();
const file = row({ term: 0 });

async function publish() {
  const term = await leader.acquire(10 * SECONDS);
  await file.write({ term });
  const stored = await file.read();
  assert(stored.term >= term, "The term never goes back");
  await leader.release(term);
}

clients({ A: publish, B: publish });
