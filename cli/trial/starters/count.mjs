// Increments a counter ROUNDS times while holding a lease.
// It has a deliberate bug. Run the trial to find it.
const { LAB, NAME, ROUNDS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

// Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
async function ask(path, body) {
  for (let delay = 50; ; delay = Math.min(delay * 2, 5_000)) {
    const headers = { "user-agent": "fencepost-starter" };
    const request = { method: "POST", headers, body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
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

async function round() {
  const grant = await ask("leases/job/acquire", { holder: NAME, ttl_ms: 2000 });
  if (grant.outcome !== "granted") return false;
  const mine = { lease: "job", token: grant.token };
  if ((await ask("resources/ledger/claim", mine)).outcome !== "claimed") return false;
  const read = await ask("resources/ledger/read", { ...mine, key: "counter" });
  if (read.outcome !== "value") return false;
  const value = (read.value ?? 0) + 1;
  const { outcome } = await ask("resources/ledger/write", { ...mine, key: "counter", value });
  await ask("leases/job/release", { token: grant.token });
  return outcome === "applied";
}

for (let done = 0; done < Number(ROUNDS); done += 1) {
  for (let delay = 100; !(await round()); delay = Math.min(delay * 2, 5_000)) await pause(delay);
}
