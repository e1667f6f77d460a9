// The checks behind the status page's button. They run in a temporary lab.

import { request } from "./api.js";

const WAIT_MS = 10_000;
const POLL_MS = 250;

/**
 * @param {string} what
 * @param {unknown} actual
 * @param {unknown} expected
 */
function expect(what, actual, expected) {
  if (actual !== expected) throw new Error(`${what}: expected ${expected}, but got ${actual}.`);
}

/** @type {(lab: string, path: string, body: object) => Promise<any>} */
const post = (lab, path, body) => request("POST", `labs/${lab}/${path}`, { body });

/** @type {(lab: string, name: string, holder: string) => Promise<any>} */
const acquire = (lab, name, holder) => post(lab, `leases/${name}/acquire`, { holder, ttl_ms: 600_000 });

/** @param {string} lab */
async function lease(lab) {
  expect("Client A's acquire", (await acquire(lab, "job", "A")).outcome, "granted");
  expect("Client B's acquire", (await acquire(lab, "job", "B")).outcome, "refused");
}

/** @param {string} lab */
async function fence(lab) {
  const stale = { lease: "orders", token: (await acquire(lab, "orders", "A")).token };
  await post(lab, "leases/orders/release", { token: stale.token });
  const current = { lease: "orders", token: (await acquire(lab, "orders", "B")).token };
  await post(lab, "resources/ledger/claim", current);
  /** @param {object} grant */
  const write = (grant) => post(lab, "resources/ledger/write", { ...grant, key: "balance", value: 1 });
  expect("The write with the current token", (await write(current)).outcome, "applied");
  expect("The write with the stale token", (await write(stale)).outcome, "fenced");
}

/** @param {string} lab */
async function commit(lab) {
  const legs = [
    { account: "alice", delta: -30 },
    { account: "bob", delta: 30 },
  ];
  await Promise.all(legs.map(({ account }) => post(lab, `accounts/${account}/open`, { balance: 100 })));
  const { outcome } = await post(lab, "transactions/rent/run", { legs, vote_within_ms: WAIT_MS });
  expect("The transfer", outcome, "committed");
  // The coordinator responds at the commit point, before the participants have applied the decision.
  const deadline = Date.now() + WAIT_MS;
  for (const { account, delta } of legs) {
    const read = async () => (await request("GET", `labs/${lab}/accounts/${account}`)).record.account.balance;
    let balance = await read();
    while (balance === 100 && Date.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      balance = await read();
    }
    expect(`The balance of account ${account}`, `$${balance}`, `$${100 + delta}`);
  }
}

/**
 * Needs a round trip, because some proxies accept the upgrade and then drop every frame.
 * @param {string} lab
 */
async function websocket(lab) {
  const socket = new WebSocket(`${location.origin.replace("http", "ws")}/api/labs/${lab}/socket`);
  await new Promise((resolve, reject) => {
    socket.addEventListener("open", () => socket.send("ping"));
    socket.addEventListener("message", ({ data }) => data === "pong" && resolve(undefined));
    socket.addEventListener("close", () => reject(new Error("The connection was rejected or closed.")));
    setTimeout(() => reject(new Error(`No response arrived within ${WAIT_MS / 1000} seconds.`)), WAIT_MS);
  }).finally(() => socket.close());
}

/** Each check throws if it fails. The names match the rows in templates/status.html. */
export const CHECKS = { lease, fence, commit, websocket };
