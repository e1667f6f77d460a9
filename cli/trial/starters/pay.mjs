// Transfers $10 from account a to account b for each order.
// It has a deliberate bug. Run the trial to find it.
const { LAB, ORDERS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const legs = [{ account: "a", delta: -10 }, { account: "b", delta: 10 }];

// Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
async function ask(path, body) {
  for (let delay = 50; ; delay = Math.min(delay * 2, 5_000)) {
    const headers = { "user-agent": "fencepost-starter" };
    const request = { method: "POST", headers, body: JSON.stringify(body), signal: AbortSignal.timeout(10_000) };
    const response = await fetch(`${LAB}/${path}`, request).catch(() => null);
    const text = await response?.text().catch(() => null);
    if (response?.status >= 400 && response.status < 500) {
      console.error(`HTTP ${response.status}: ${text}`);
      process.exit(1);
    }
    if (response?.ok && text) return JSON.parse(text);
    await pause(delay);
  }
}

for (const order of ORDERS.split(" ")) await ask(`transactions/${order}/run`, { legs });
