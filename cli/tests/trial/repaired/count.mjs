// The starter of the same name, repaired: an id for each request, and the version that was read.
const { LAB, NAME, ROUNDS } = process.env;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function ask(path, body) {
  for (;;) {
    const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
    const answer = await fetch(`${LAB}/${path}`, request).then((one) => (one.ok ? one.json() : null)).catch(() => null);
    if (answer) return answer;
    await pause(50); // no answer, or 503: ask again
  }
}

async function round(id) {
  const grant = await ask("leases/job/acquire", { holder: NAME, ttl_ms: 2000, request_id: id });
  if (grant.outcome !== "granted" || grant.ttl_ms === 0) {
    await pause(100);
    return false;
  }
  const mine = { lease: "job", token: grant.token };
  if ((await ask("resources/ledger/claim", mine)).outcome !== "claimed") return false;
  const read = await ask("resources/ledger/read", { ...mine, key: "counter" });
  if (read.outcome !== "value") return false;
  const value = (read.value ?? 0) + 1;
  const write = { ...mine, key: "counter", value, write_id: id, if_version: read.version };
  const { outcome } = await ask("resources/ledger/write", write);
  await ask("leases/job/release", { token: grant.token });
  return outcome === "applied" || outcome === "duplicate";
}

const began = Date.now();
for (let done = 0, attempt = 1; done < Number(ROUNDS); attempt += 1) {
  if (await round(`${NAME}.${began}.${attempt}`)) done += 1;
}
