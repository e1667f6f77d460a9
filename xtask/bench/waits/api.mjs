// The waits of a client of the HTTP API, which sends one request at a time.

import { time } from "./row.mjs";

/** @typedef {import("./row.mjs").Context} Context */
/** @typedef {(path: string, body: object) => Promise<any>} Post */
/** @typedef {(post: Post, round: number, random: Context["random"]) => Promise<void>} Workload */

/** Just below the limit, so that the lab accepts the last round. */
export const EVENTS = [2_000, 19_950];

/** @type {Record<"transfers" | "writes", Workload>} */
const WORKLOADS = {
  /** Many objects: each transfer has its own coordinator. */
  async transfers(post, round, random) {
    const delta = 1 + random(9);
    const legs = [
      { account: "alice", delta: -delta },
      { account: "bob", delta },
    ];
    if (round === 0) {
      for (const { account } of legs) await post(`accounts/${account}/open`, { balance: 100_000 });
    }
    await post(`transactions/t${round}/run`, { legs });
  },
  /** Two objects, whose records change with almost every event. */
  async writes(post, round, random) {
    const { token } = await post("leases/orders/acquire", { holder: "A", nonce: `n${round}`, ttl_ms: 60_000 });
    const grant = { lease: "orders", token };
    await post("resources/ledger/claim", grant);
    await post("resources/ledger/write", { ...grant, key: `k${random(8)}`, value: random(1e6), write_id: `w${round}` });
    await post("leases/orders/release", { token });
  },
};

/**
 * @param {string} url
 * @param {RequestInit} [options]
 */
async function request(url, options) {
  const response = await fetch(url, options);
  if (!response.ok) throw new Error(`${url} returned ${response.status}: ${await response.text()}`);
  return response;
}

/** @type {Map<string, { lab: string, ms: number, events: number }>} */
const filled = new Map();

/**
 * A lab with at least this many events. Filling one is slow, so the rows share it.
 * @param {keyof typeof WORKLOADS} workload
 * @param {number} size
 * @param {Context} context
 */
export async function filledLab(workload, size, { url, random }) {
  const known = filled.get(`${workload} ${size}`);
  if (known) return known;
  const { lab } = await (await request(`${url}/api/labs`, { method: "POST", body: "{}" })).json();
  const result = { lab, ms: 0, events: 0 };
  /** @type {Post} */
  const post = async (path, body) => {
    const response = await request(`${url}/api/labs/${lab}/${path}`, { method: "POST", body: JSON.stringify(body) });
    result.events = Number(response.headers.get("fencepost-seq"));
    return response.json();
  };
  result.ms = await time(async () => {
    for (let round = 0; result.events < size; round += 1) await WORKLOADS[workload](post, round, random);
  });
  filled.set(`${workload} ${size}`, result);
  return result;
}

/** @type {import("./row.mjs").Row[]} */
export const API_ROWS = [
  { name: "API: fenced writes, in events", sizes: EVENTS, measure: (size, it) => filledLab("writes", size, it) },
  { name: "API: transfers, in events", sizes: EVENTS, measure: (size, it) => filledLab("transfers", size, it) },
  {
    name: "API: read a log, in events",
    sizes: EVENTS,
    async measure(size, context) {
      const { lab, events } = await filledLab("writes", size, context);
      const ms = await time(async () => {
        for (let seq = 0; seq < events;) {
          const page = await (await request(`${context.url}/api/labs/${lab}/events?after=${seq}`)).json();
          seq = page.events.at(-1).seq;
        }
      });
      return { ms };
    },
  },
];
