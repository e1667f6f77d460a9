// How late what a presenter does is at every seat of a room, beside the floor: a bare object that passes a
// kilobyte on to all its sockets. Both in the same run, since only their ratio means anything.
//
//   node room.mjs OURS RIVAL SEATS...      prints a line of JSON for each size
//
// Each attendee also watches the presenter's lab. Progress goes to standard error.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import WebSocket from "ws";

const [ours, rival, ...sizes] = process.argv.slice(2);
const ROUNDS = 25;
/** So many come in at the same moment. */
const AT_ONCE = 20;

const socketTo = (url) =>
  new Promise((joined, failed) => {
    const socket = new WebSocket(url.replace("http", "ws"));
    socket.heard = [];
    socket.on("message", (text) => socket.heard.push({ at: performance.now(), text: String(text) }));
    socket.on("open", () => joined(socket)).on("error", failed);
  });

async function join(n, one) {
  const began = performance.now();
  const all = [];
  while (all.length < n) {
    all.push(...(await Promise.all(Array.from({ length: Math.min(AT_ONCE, n - all.length) }, one))));
    if (all.length % 200 === 0) console.error(`  ${all.length} of ${n} connected`);
  }
  return { all, joinedMs: Math.round(performance.now() - began) };
}

/** Until each socket has heard something that `is` it: when, at each. */
async function heardBy(sockets, is) {
  const at = new Map();
  while (at.size < sockets.length) {
    await new Promise((next) => setTimeout(next, 2));
    for (const socket of sockets) {
      const found = at.has(socket) ? undefined : socket.heard.find(({ text }) => is(text));
      if (found) at.set(socket, found.at);
    }
  }
  for (const socket of sockets) socket.heard = [];
  return [...at.values()];
}

function latenesses(ms) {
  ms.sort((a, b) => a - b);
  const at = (part) => Math.round(ms[Math.floor((ms.length - 1) * part)]);
  return { p50_ms: at(0.5), p95_ms: at(0.95) };
}

async function floor(n) {
  const { all } = await join(n, () => socketTo(`${rival}/room-${n}/hall`));
  const late = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const mark = `#${round}#`;
    const sent = performance.now();
    all[0].send(mark + "x".repeat(1000));
    late.push(...(await heardBy(all, (text) => text.startsWith(mark))).map((at) => at - sent));
  }
  for (const socket of all) socket.terminate();
  return latenesses(late);
}

const ask = async (path, body) => {
  const how = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  return (await fetch(ours + path, how)).json();
};

async function filesOf(path) {
  const html = await (await fetch(ours + path)).text();
  const named = [...html.matchAll(/(?:href|src)="(\/[^"]+\.(?:js|css|wasm|woff2))"/g)].map(([, file]) => file);
  return [path, ...new Set(named)];
}

const downloader = new Worker(new URL("download.mjs", import.meta.url));

function download(files, attendees) {
  downloader.postMessage({ urls: files.map((file) => ours + file), attendees });
  return once(downloader, "message");
}

async function room(n) {
  const { code, key } = await ask("/api/rooms", {});
  const { lab } = await ask("/api/labs", {});
  const { view } = await ask(`/api/labs/${lab}`);
  const files = await filesOf(`/room/${code}`);
  const sit = async (how) => {
    const socket = await socketTo(`${ours}/api/rooms/${code}/socket`);
    socket.send(JSON.stringify(how));
    await heardBy([socket], (text) => text.startsWith('{"room"'));
    return socket;
  };
  await download(files, 1);
  const presenter = await sit({ key });
  presenter.send(JSON.stringify({ go: { visit: 0, to: { lesson: "the-fence" } } }));
  await heardBy([presenter], (text) => text.includes('"visit":1'));
  const { all, joinedMs } = await join(n, async () => {
    return { seat: await sit({}), lab: await socketTo(`${ours}/api/labs/${view}/socket?after=0&changes=1`) };
  });
  const [seats, labs] = [all.map((one) => one.seat), all.map((one) => one.lab)];
  const [room, events] = [[], []];
  const showStep = async (step) => {
    const bookmark = { shown: { lesson: "the-fence", variant: "per-key", step, view }, lab, is_running: false };
    const sent = performance.now();
    presenter.send(JSON.stringify({ report: { visit: 1, bookmark } }));
    return (await heardBy(seats, (text) => text.includes(`"step":${step},`))).map((at) => at - sent);
  };
  for (let step = 1; step <= ROUNDS; step += 1) {
    room.push(...(await showStep(step)));
    const acted = performance.now();
    const acquired = ask(`/api/labs/${lab}/leases/orders/acquire`, { holder: `H${step}`, ttl_ms: 100 });
    events.push(...(await heardBy(labs, (text) => text.includes(`"H${step}`))).map((at) => at - acted));
    await acquired;
  }
  const loading = [];
  let isLoading = true;
  const downloads = download(files, 40).finally(() => (isLoading = false));
  for (let step = 1; isLoading && step < ROUNDS; step += 1) loading.push(...(await showStep(step)));
  await downloads;
  for (const socket of [presenter, ...seats, ...labs]) socket.terminate();
  return { joined_ms: joinedMs, room: latenesses(room), lab: latenesses(events), loading: latenesses(loading) };
}

for (const size of sizes.map(Number)) {
  console.log(JSON.stringify({ n_seats: size, floor: await floor(size), ...(await room(size)) }));
}
process.exit(0);
