// An elector as those for Kubernetes are: it renews a lease that it finds by KUBECONFIG, and writes
// while it leads. With the word `on` it works on when no renewal gets through.
import { readFileSync } from "node:fs";

const { LAB, NAME, TTL, SECONDS, KUBECONFIG } = process.env;
const [, server] = /server: "(.*)"/.exec(readFileSync(KUBECONFIG, "utf8"));
const leases = `${server}/apis/coordination.k8s.io/v1/namespaces/default/leases`;
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function ask(method, url, body) {
  const headers = { "content-type": "application/json" };
  const request = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) };
  const answer = await fetch(url, request).catch(() => null);
  return answer?.ok ? answer.json() : null;
}

const lease = (resourceVersion) => ({
  metadata: { name: "job", resourceVersion },
  spec: {
    holderIdentity: NAME,
    leaseDurationSeconds: Math.ceil(Number(TTL) / 1000),
    renewTime: new Date().toISOString().replace("Z", "000Z"),
  },
});
const end = performance.now() + Number(SECONDS) * 1000;
let renewed = performance.now();
let until = renewed + Number(TTL);
let held = await ask("POST", `${leases}?timeout=5s`, lease());
const mine = { lease: "job", token: Number(held.metadata.resourceVersion) };
await ask("POST", `${LAB}/resources/ledger/claim`, mine);
while (performance.now() < end) {
  if (performance.now() > renewed + Number(TTL) / 5) {
    renewed = performance.now();
    const answer = await ask("PUT", `${leases}/job?timeout=5s`, lease(held.metadata.resourceVersion));
    if (answer) [held, until] = [answer, renewed + Number(TTL)];
  }
  if (process.argv[2] !== "on" && performance.now() > until - 200) break;
  await ask("POST", `${LAB}/resources/ledger/write`, { ...mine, key: "leader", value: Date.now() });
  await pause(100);
}
