// Features that the checker must name. A key is the name, with any variant after " | ".

import * as workers from "cloudflare:workers";

const UNCONFIRMED = { allowUnconfirmed: true };
/** If the checker failed to intercept it, this URL would still reach no host. */
const URL = "data:,";

export const UNSUPPORTED = {
  "allowUnconfirmed | put": ({ storage }) => storage.put("a", 1, UNCONFIRMED),
  "allowUnconfirmed | put many": ({ storage }) => storage.put({ a: 1 }, UNCONFIRMED),
  "allowUnconfirmed | delete": ({ storage }) => storage.delete("a", UNCONFIRMED),
  "allowUnconfirmed | deleteAll": ({ storage }) => storage.deleteAll(UNCONFIRMED),
  "allowUnconfirmed | setAlarm": ({ storage }) => storage.setAlarm(Date.now(), UNCONFIRMED),
  "allowUnconfirmed | deleteAlarm": ({ storage }) => storage.deleteAlarm(UNCONFIRMED),
  "allowUnconfirmed | transaction": ({ storage }) => storage.transaction((txn) => txn.put("a", 1, UNCONFIRMED)),
  "point-in-time recovery | bookmark": ({ storage }) => storage.getBookmarkForTime(Date.now()),
  "point-in-time recovery | restore": ({ storage }) => storage.onNextSessionRestoreBookmark("0"),
  "storage.transaction()": ({ storage, env }) => storage.transaction(() => env.ACCOUNT.getByName("a").echo()),
  "CHECK constraint": ({ sql }) => sql.exec("CREATE TABLE t (at CHECK (at <= CURRENT_TIMESTAMP))"),
  "'now' in SQL": ({ sql }) => sql.exec("SELECT date(at) FROM (SELECT 'now' AS at)"),
  retryAlarm: ({ ctx, storage, onAlarm }) => {
    onAlarm(() => ctx.abort("stop", { retryAlarm: false }));
    return storage.setAlarm(Date.now()).then(() => scheduler.wait(1000));
  },

  "ctx.exports": ({ ctx }) => ctx.exports.Subject,
  "ctx.facets": ({ ctx }) => ctx.facets.get("a", () => ({})),
  "jurisdiction()": ({ env }) => env.ACCOUNT.jurisdiction("eu"),
  "without a name": ({ env }) => env.ACCOUNT.get(env.ACCOUNT.newUniqueId()),
  "fetch() on a stub": ({ env }) => env.ACCOUNT.getByName("a").fetch(URL),
  "connect() on a stub": ({ env }) => env.ACCOUNT.getByName("a").connect(""),

  "fetch()": () => fetch(URL),
  "sendBeacon()": () => navigator.sendBeacon(URL),
  EventSource: () => new EventSource(URL),
  "Cache API": () => caches.default,
  "WebSockets | client": () => new WebSocket(URL),
  "WebSockets | server": ({ ctx }) => ctx.acceptWebSocket(new WebSocketPair()[0]),
  "node:fs": () => import("node:fs"),
  "node:net": () => import("node:net"),
  "cloudflare:sockets": () => import("cloudflare:sockets"),

  abortIsolate: () => workers.abortIsolate(),
  "cache from": () => workers.cache.purge,
  "exports from": () => workers.exports.Subject,
  restore: () => workers.restore(),
  withEnv: () => workers.withEnv({}, () => {}),
  withExports: () => workers.withExports({}, () => {}),
  withEnvAndExports: () => workers.withEnvAndExports({}, {}, () => {}),
};
