// An old leader overwrites the new one
// The write is conditional, so the store rejects an older term.
import { SECONDS, assert, clients, lease, row } from "fencepost";

const leader = lease();
const file = row({ term: 0 });

async function publish() {
  const term = await leader.acquire(10 * SECONDS);
  await file.write({ term }, { where: { term: { lte: term } } });
  const stored = await file.read();
  assert(stored.term >= term, "The term never goes back");
  await leader.release(term);
}

clients({ A: publish, B: publish });
