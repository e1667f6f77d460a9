// Transfers $10 from account a to account b for each order.
// It has a deliberate bug. Run the trial to find it.
const { LAB, ORDERS } = process.env;
const legs = [{ account: "a", delta: -10 }, { account: "b", delta: 10 }];

async function run(name) {
  for (;;) {
    const request = { method: "POST", body: JSON.stringify({ legs }), signal: AbortSignal.timeout(10_000) };
    const answer = await fetch(`${LAB}/transactions/${name}/run`, request).catch(() => null);
    if (answer?.ok) return answer.json();
    await new Promise((resolve) => setTimeout(resolve, 50)); // no response, or 503: retry
  }
}

for (const order of ORDERS.split(" ")) await run(order);
