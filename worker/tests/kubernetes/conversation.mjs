// What the API server is asked for its leases, one request after the other, right ones and wrong ones.
//
// `answers.json` has what a real one said: kube-apiserver 1.34.3. As a program this records it anew:
//
//   node conversation.mjs https://127.0.0.1:6443 TOKEN > answers.json

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const MICROS = "2026-12-21T10:00:00.123456Z";

const lease = (name, spec = {}, metadata = {}) => ({
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name, namespace: "default", ...metadata },
  spec: { holderIdentity: "a", leaseDurationSeconds: 15, acquireTime: MICROS, renewTime: MICROS, leaseTransitions: 0, ...spec },
});
const at = (name) => `${LEASES}/${name}`;
const MERGE = "application/merge-patch+json";

/**
 * Each gets the versions that earlier answers had, by name: `v.jobs` is the latest.
 * @type {{ says: string, method: string, path: string, type?: string, accept?: string, body?: (v: Record<string, string>) => unknown }[]}
 */
export const REQUESTS = [
  { says: "a lease that is not there", method: "GET", path: at("jobs") },
  { says: "a first lease", method: "POST", path: LEASES, body: () => lease("jobs") },
  { says: "the same again", method: "POST", path: LEASES, body: () => lease("jobs") },
  { says: "the lease", method: "GET", path: at("jobs") },
  { says: "an update from the latest version", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { leaseTransitions: 1 }, { resourceVersion: String(v.jobs) }) },
  { says: "an update that changes nothing", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { leaseTransitions: 1 }, { resourceVersion: String(v.jobs) }) },
  { says: "an update from an old version", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { holderIdentity: "b" }, { resourceVersion: String(v.jobs - 1) }) },
  { says: "an update without a version", method: "PUT", path: at("jobs"), body: () => lease("jobs", { holderIdentity: "b" }) },
  { says: "an update from a version that is no number", method: "PUT", path: at("jobs"), body: () => lease("jobs", {}, { resourceVersion: "x" }) },
  { says: "an update of another lease than the path's", method: "PUT", path: at("jobs"), body: (v) => lease("other", {}, { resourceVersion: String(v.jobs) }) },
  { says: "an update of a lease that is not there", method: "PUT", path: at("new"), body: () => lease("new") },
  { says: "the same from a version", method: "PUT", path: at("newer"), body: () => lease("newer", {}, { resourceVersion: "5" }) },
  { says: "a release", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { holderIdentity: "", leaseDurationSeconds: 1 }, { resourceVersion: String(v.jobs) }) },
  { says: "a patch without a version", method: "PATCH", path: at("jobs"), type: MERGE, body: () => ({ spec: { holderIdentity: "c", leaseDurationSeconds: 15 } }) },
  { says: "a patch from an old version", method: "PATCH", path: at("jobs"), type: MERGE, body: (v) => ({ metadata: { resourceVersion: String(v.jobs - 1) }, spec: { holderIdentity: "d" } }) },
  { says: "a patch that takes a member away", method: "PATCH", path: at("jobs"), type: MERGE, body: () => ({ spec: { holderIdentity: null } }) },
  { says: "a patch of a lease that is not there", method: "PATCH", path: at("none"), type: MERGE, body: () => ({ spec: { holderIdentity: "c" } }) },
  { says: "a patch of no known kind", method: "PATCH", path: at("jobs"), type: "application/json", body: () => ({}) },
  { says: "a time with an offset", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { renewTime: "2026-12-21T12:00:00.500000+02:00" }, { resourceVersion: String(v.jobs) }) },
  { says: "a time that is none", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { renewTime: "noon" }, { resourceVersion: String(v.jobs) }) },
  { says: "a duration of nothing", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { leaseDurationSeconds: 0 }, { resourceVersion: String(v.jobs) }) },
  { says: "a duration in words", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { leaseDurationSeconds: "15" }, { resourceVersion: String(v.jobs) }) },
  { says: "a number of transitions below nothing", method: "PUT", path: at("jobs"), body: (v) => lease("jobs", { leaseTransitions: -1 }, { resourceVersion: String(v.jobs) }) },
  { says: "labels and what nobody knows", method: "PUT", path: at("jobs"), body: (v) => ({ ...lease("jobs", { extra: 1 }, { resourceVersion: String(v.jobs), labels: { app: "x" }, annotations: { note: "y" } }), more: 2 }) },
  { says: "a name in capitals", method: "POST", path: LEASES, body: () => lease("Jobs") },
  { says: "a name of 253 characters", method: "POST", path: LEASES, body: () => lease("n".repeat(253)) },
  { says: "a name of 254 characters", method: "POST", path: LEASES, body: () => lease("n".repeat(254)) },
  { says: "no name", method: "POST", path: LEASES, body: () => lease(undefined) },
  { says: "another namespace than the path's", method: "POST", path: LEASES, body: () => lease("x", {}, { namespace: "other" }) },
  { says: "another kind", method: "POST", path: LEASES, body: () => ({ ...lease("x"), kind: "ConfigMap", apiVersion: "v1" }) },
  { says: "a lease that does not say so", method: "POST", path: LEASES, body: () => ({ ...lease("plain"), kind: undefined, apiVersion: undefined }) },
  { says: "one of a version that is not there", method: "POST", path: LEASES, body: () => ({ ...lease("x"), apiVersion: "coordination.k8s.io/v9" }) },
  { says: "one with nothing in it", method: "POST", path: LEASES, body: () => ({ metadata: { name: "empty" } }) },
  { says: "a body that is no JSON", method: "POST", path: LEASES, body: () => "nonsense" },
  { says: "a body that is no lease", method: "POST", path: LEASES, body: () => [1] },
  { says: "no body", method: "POST", path: LEASES },
  { says: "a body of a type that nobody knows", method: "POST", path: LEASES, type: "text/plain", body: () => lease("x") },
  { says: "a method that the path does not know", method: "POST", path: at("jobs"), body: () => lease("jobs") },
  { says: "a list", method: "GET", path: LEASES },
  { says: "the same as a table", method: "GET", path: LEASES, accept: "application/json;as=Table;v=v1;g=meta.k8s.io,application/json" },
  { says: "one as a table", method: "GET", path: at("jobs"), accept: "application/json;as=Table;v=v1;g=meta.k8s.io,application/json" },
  { says: "a list of another namespace", method: "GET", path: LEASES.replace("default", "elsewhere") },
  { says: "a deletion from an old version", method: "DELETE", path: at("jobs"), body: (v) => ({ kind: "DeleteOptions", apiVersion: "v1", preconditions: { resourceVersion: String(v.jobs - 1) } }) },
  { says: "a deletion", method: "DELETE", path: at("jobs") },
  { says: "the same again", method: "DELETE", path: at("jobs") },
  { says: "a first lease once more", method: "POST", path: LEASES, body: () => lease("jobs") },
  { says: "another resource of the group", method: "GET", path: LEASES.replace("leases", "locks") },
  { says: "another group", method: "GET", path: "/apis/nobody.example/v1/things" },
];

/** What differs from one server to the next, and says nothing. */
function plain(value) {
  if (Array.isArray(value)) return value.map(plain);
  if (value === null || typeof value !== "object") return value;
  const left = Object.entries(value).filter(([name]) => !["uid", "managedFields", "creationTimestamp", "details"].includes(name));
  return Object.fromEntries(left.map(([name, one]) => [name, name === "resourceVersion" && one ? "a version" : plain(one)]));
}

/** Asks all of it, and gives what was answered. */
export async function converse(server, headers = {}) {
  const versions = {};
  const answers = [];
  for (const { says, method, path, type = "application/json", accept = "application/json", body } of REQUESTS) {
    const sent = body?.(versions);
    const request = { method, headers: { ...headers, accept, ...(body && { "content-type": type }) } };
    if (body) request.body = typeof sent === "string" ? sent : JSON.stringify(sent);
    const answer = await fetch(server + path, request);
    const text = await answer.text();
    const said = text.startsWith("{") ? JSON.parse(text) : text.trim();
    const told = { says, code: answer.status, said: plain(said) };
    if (said.kind === "Lease") {
      const version = Number(said.metadata.resourceVersion);
      told.isNewVersion = version !== versions[said.metadata.name];
      versions[said.metadata.name] = version;
    }
    answers.push(told);
  }
  return answers;
}

if (import.meta.main) {
  const [, , server, token] = process.argv;
  const answers = await converse(server, token && { authorization: `Bearer ${token}` });
  console.log(`[\n${answers.map((one) => JSON.stringify(one)).join(",\n")}\n]`);
}
