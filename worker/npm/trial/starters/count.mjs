// Increments a counter ROUNDS times while holding a lease.
// It has a deliberate bug. Run the trial to find it.
const { LAB, NAME, ROUNDS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function ask(path, body) {
  for (;;) {
    const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
    const answer = await fetch(`${LAB}/${path}`, request).then((one) => (one.ok ? one.json() : null)).catch(() => null);
    if (answer) return answer;
    await pause(50); // no response, or 503: retry
  }
}

async function round() {
  const grant = await ask("leases/job/acquire", { holder: NAME, ttl_ms: 2000 });
  if (grant.outcome !== "granted") {
    await pause(100);
    return false;
  }
  const mine = { lease: "job", token: grant.token };
  if ((await ask("resources/ledger/claim", mine)).outcome !== "claimed") return false;
  const read = await ask("resources/ledger/read", { ...mine, key: "counter" });
  if (read.outcome !== "value") return false;
  const value = (read.value ?? 0) + 1;
  const { outcome } = await ask("resources/ledger/write", { ...mine, key: "counter", value });
  await ask("leases/job/release", { token: grant.token });
  return outcome === "applied";
}

for (let done = 0; done < Number(ROUNDS); ) if (await round()) done += 1;
