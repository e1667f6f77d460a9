// New model
import { clients, row, rule } from "fencepost";

// Clients share objects: a row, lease, lockServer, provider, counter or resource.
const account = row({ balance: 100 });

// Each awaited call is one request. Other clients and faults come between them.
async function deposit() {
  const { balance } = await account.read();
  await account.write({ balance: balance + 20 });
}

// After an error or a crash, a client runs its function again.
clients({ A: deposit, B: deposit });

// The search looks for a run that makes this false.
rule("Both deposits count", () => account.balance === 140, { atEnd: true });
