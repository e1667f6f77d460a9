// Holds a lease for SECONDS seconds and writes between renewals.
// It has a deliberate bug: it keeps writing when renewals get no response.
const { LAB, NAME, TTL, SECONDS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

let delay = 50;

// Sends one request. Backs off after a network error or 5xx response. Exits on a 4xx.
async function ask(path, body) {
  const headers = { "user-agent": "fencepost-starter" };
  const request = { method: "POST", headers, body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
  const response = await fetch(`${LAB}/${path}`, request).catch(() => null);
  const text = await response?.text().catch(() => null);
  if (response?.status >= 400 && response.status < 500) {
    console.error(`HTTP ${response.status}: ${text}`);
    process.exit(1);
  }
  if (response?.ok && text) {
    delay = 50;
    return JSON.parse(text);
  }
  await pause(delay);
  delay = Math.min(delay * 2, 5_000);
  return { outcome: "no response" };
}

const end = performance.now() + Number(SECONDS) * 1000;
const lease = { holder: NAME, ttl_ms: Number(TTL) };
const { token } = await ask("leases/job/acquire", { ...lease, request_id: NAME });
const mine = { lease: "job", token };
await ask("resources/ledger/claim", mine);
let renewed = performance.now();
while (performance.now() < end) {
  if (performance.now() > renewed + Number(TTL) / 3) {
    renewed = performance.now();
    if ((await ask("leases/job/renew", { ...lease, token })).outcome === "lost") break;
  }
  await ask("resources/ledger/write", { ...mine, key: "leader", value: Date.now() });
  await pause(100);
}
