// The starter of the same name, repaired: its time counts from when it asked, and then it stops.
const { LAB, NAME, TTL, SECONDS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function ask(path, body) {
  const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
  const answer = await fetch(`${LAB}/${path}`, request).catch(() => null);
  return answer?.ok ? answer.json() : { outcome: "no answer" };
}

const end = performance.now() + Number(SECONDS) * 1000;
const lease = { holder: NAME, ttl_ms: Number(TTL) };
let renewed = performance.now();
let until = renewed + Number(TTL);
const { token } = await ask("leases/job/acquire", { ...lease, request_id: NAME });
const mine = { lease: "job", token };
await ask("resources/ledger/claim", mine);
while (performance.now() < end) {
  if (performance.now() > renewed + Number(TTL) / 3) {
    renewed = performance.now();
    const { outcome } = await ask("leases/job/renew", { ...lease, token });
    if (outcome === "lost") break;
    if (outcome === "granted") until = renewed + Number(TTL);
  }
  if (performance.now() > until - 100) break;
  await ask("resources/ledger/write", { ...mine, key: "leader", value: Date.now() });
  await pause(100);
}
