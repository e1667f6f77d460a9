// The starter of the same name, repaired: an order is paid when the answer is `committed`.
const { LAB, ORDERS } = process.env;
const legs = [{ account: "a", delta: -10 }, { account: "b", delta: 10 }];

async function run(name) {
  for (;;) {
    const request = { method: "POST", body: JSON.stringify({ legs }), signal: AbortSignal.timeout(10_000) };
    const answer = await fetch(`${LAB}/transactions/${name}/run`, request).catch(() => null);
    if (answer?.ok) return answer.json();
    await new Promise((resolve) => setTimeout(resolve, 50)); // no answer, or 503: ask again
  }
}

for (const order of ORDERS.split(" ")) {
  for (let attempt = 1; ; ) {
    const { outcome } = await run(`${order}.${attempt}`);
    if (outcome === "committed") break;
    // Aborted is for good, so the order needs a new name; anything else may still become one.
    if (outcome === "aborted") attempt += 1;
  }
}
