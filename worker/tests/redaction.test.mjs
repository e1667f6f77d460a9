// What the account's logs contain. A Tail Worker receives each request as Cloudflare would log it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";

import { Miniflare, convertV4MiniflareOptions } from "miniflare";

import { modulesOf, placesOf, readConfig } from "../server.mjs";
import { PollingClient } from "./polling-client.mjs";
import { joinRoom } from "./room-client.mjs";
import { call, until } from "./support.mjs";

const CODE = "correct-horse";
const WITH_CODE = { "fencepost-access-token": CODE };
/** Headers that carry no secret. */
const LOGGED_HEADERS = ["content-type", "fencepost-trace", "fencepost-from"];

const TAIL = `
const log = [];
export default {
  tail: (events) => void log.push(...events.map((event) => JSON.stringify(event))),
  fetch: () => new Response(log.join("\\n")),
};
`;

let miniflare;
let server;

before(async () => {
  const config = await readConfig({ dist: null });
  const worker = {
    ...config,
    ...modulesOf(process.env.FENCEPOST_BUILD ?? placesOf().build),
    name: "fencepost",
    bindings: { ACCESS_CODE: CODE },
    tails: ["tail"],
  };
  const tail = { name: "tail", routes: ["*/log"], modules: true, script: TAIL };
  miniflare = new Miniflare(convertV4MiniflareOptions({ workers: [worker, tail], cf: false }));
  const { origin } = await miniflare.ready;
  server = { url: origin, fetch: (path, init) => fetch(origin + path, init) };
});

after(() => miniflare?.dispose());

/** The log, once it contains all of these texts. */
const logWith = (...texts) =>
  until(async () => {
    const { text: log } = await call(server, "GET", "/log");
    return texts.every((text) => log.includes(text)) && log;
  });

test("the logs contain no access code, cookie, presenter key, connection ID or lab ID", async () => {
  const from = (name, headers) => ({ ...headers, "fencepost-from": name });
  const access = await call(server, "GET", "/api/access", undefined, from("checks-code", WITH_CODE));
  const [cookie] = access.headers.get("set-cookie").split(";");
  const { lab } = (await call(server, "POST", "/api/labs", {}, from("creates-lab", { ...WITH_CODE, cookie }))).body;
  await call(server, "POST", `/api/labs/${lab}/leases/orders/acquire`, { holder: "A", ttl_ms: 60_000 });
  const { code, key } = (await call(server, "POST", "/api/rooms", undefined, from("opens-room", WITH_CODE))).body;
  const socket = await joinRoom(server.url, code, { key });
  socket.close();
  const polling = await PollingClient.join(server, code, { key });
  await polling.poll(1);

  const log = await logWith(
    "checks-code",
    "creates-lab",
    "orders/acquire",
    "opens-room",
    `${code}/socket`,
    "wait_ms=1",
  );
  const [cookieValue, connection] = [cookie, polling.path].map((text) => text.split("=")[1]);
  const secrets = { CODE, cookieValue, key, connection, socket: socket.seated.secret, polling: polling.seated.secret };
  for (const [name, secret] of Object.entries({ ...secrets, lab }))
    assert.ok(!log.includes(secret), `${name} is logged`);
});

test("a deployment keeps no logs by default", () => {
  assert.match(
    readFileSync(new URL("../wrangler.toml", import.meta.url), "utf8"),
    /^\[observability]\nenabled = false$/m,
  );
});

test("every header that carries a secret has a name that is redacted", async () => {
  const preflight = await call(server, "OPTIONS", "/api/labs");
  const names = preflight.headers.get("access-control-allow-headers").split(", ");
  await call(server, "GET", "/api/health", undefined, Object.fromEntries(names.map((name) => [name, `<${name}>`])));
  const log = await logWith("<fencepost-from>");
  assert.deepEqual(names.filter((name) => log.includes(`<${name}>`)).toSorted(), LOGGED_HEADERS.toSorted());
});
