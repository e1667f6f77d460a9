// Classifies the requests of a client under test, so that faults can target them by operation.

/** @type {Record<string, string>} */
const KINDS = {
  leases: "lease",
  resources: "resource",
  shards: "shard",
  accounts: "account",
  transactions: "transaction",
  servers: "server",
  acceptors: "acceptor",
  apiservers: "apiserver",
  providers: "provider",
  databases: "database",
  caches: "cache",
};
const OPERATION = new RegExp(`^/api/labs/[^/]+/(${Object.keys(KINDS).join("|")})/([^/]+)/([^/]+)$`);
const LEASES =
  /^\/api\/labs\/[^/]+\/kubernetes\/apis\/[^/]+\/[^/]+(\/watch)?(?:\/namespaces\/[^/]+)?\/leases(?:\/([^/]+))?$/;

// These match field names in JSON, in YAML (server-side apply) and in the paths of a JSON Patch.
const SETS_HOLDER = /holderIdentity(?!"?\s*:\s*(?:null\b|""|''))/;
const EXTENDS_LEASE = /holderIdentity|renewTime|leaseDurationSeconds/;

export const API_SERVER = "apiserver/kubernetes";

/** @typedef {{ method: string, url: string, headers: import("node:http").IncomingHttpHeaders, body: Buffer }} Request */

/** @param {string} url */
function split(url) {
  const [path] = url.split("?");
  // Like the Worker, this decodes only unreserved characters (RFC 3986, 2.3).
  const decoded = path.replace(/%([\da-f]{2})/gi, (escape, hex) => {
    const character = String.fromCharCode(parseInt(hex, 16));
    return /[\w.~-]/.test(character) ? character : escape;
  });
  return { path: decoded, query: new URLSearchParams(url.slice(path.length)) };
}

/**
 * Returns the request's target and operation, or undefined if it is forwarded without faults.
 *
 * @param {Request} request
 * @param {boolean} isLeader whether the client has acquired a Kubernetes lease
 */
export function classify({ method, url, headers, body }, isLeader) {
  const { path, query } = split(url);
  const [, kind, name, operation] = OPERATION.exec(path) ?? [];
  if (method === "POST" && kind) return { to: `${KINDS[kind]}/${name}`, name, operation };

  const [isLease, , lease = "lease"] = LEASES.exec(path) ?? [];
  if (!isLease || !["POST", "PUT", "PATCH"].includes(method) || query.get("dryRun")) return undefined;
  // Creating a vacant lease or patching a label is not an election. Protobuf has no field names to match.
  const isElection =
    headers["content-type"]?.toLowerCase().includes("protobuf") ||
    (isLeader ? EXTENDS_LEASE : SETS_HOLDER).test(body.toString());
  return isElection ? { to: API_SERVER, name: lease, operation: isLeader ? "renew" : "acquire" } : undefined;
}

/**
 * Whether the request is a Kubernetes watch, whose response must be streamed.
 *
 * @param {Request} request
 */
export function isWatch({ method, url }) {
  const { path, query } = split(url);
  const [isLease, isWatchPath] = LEASES.exec(path) ?? [];
  const hasFlag = !/^(false|0)$/i.test(query.get("watch") ?? "false");
  return method === "GET" && Boolean(isLease && (isWatchPath || hasFlag));
}
