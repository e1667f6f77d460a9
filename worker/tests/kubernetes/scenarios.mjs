// Scenarios that run against both a lab and a real kube-apiserver. `record.mjs` records the real responses.

export const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
export const MERGE = "application/merge-patch+json";
export const STRATEGIC = "application/strategic-merge-patch+json";
export const JSON_PATCH = "application/json-patch+json";
export const APPLY = "application/apply-patch+yaml";
export const PROTOBUF = "application/vnd.kubernetes.protobuf";
const TYPE = { apiVersion: "coordination.k8s.io/v1", kind: "Lease" };

const varint = (n) => (n < 128n ? [Number(n)] : [Number(n & 127n) | 128, ...varint(n >> 7n)]);

/** Encodes `{ tag: value }` as a protobuf message. */
function message(fields) {
  return Object.entries(fields).flatMap(([tag, value]) => {
    const key = BigInt(tag) << 3n;
    if (typeof value === "number") return [...varint(key), ...varint(BigInt.asUintN(64, BigInt(value)))];
    const bytes = typeof value === "string" ? Buffer.from(value) : message(value);
    return [...varint(key | 2n), ...varint(BigInt(bytes.length)), ...bytes];
  });
}

/** A message in the Kubernetes protobuf envelope. */
export const protobuf = (kind, fields) =>
  Buffer.from([...Buffer.from("k8s\0"), ...message({ 1: { 1: TYPE.apiVersion, 2: kind }, 2: fields })]);

const owner = (name, more) => ({ apiVersion: "v1", kind: "Pod", name, uid: `uid-${name}`, ...more });
const held = (holderIdentity) => ({ holderIdentity, leaseDurationSeconds: 15 });

/** Each scenario works on a Lease with its own name. */
export const SCENARIOS = {
  async "dry-run"({ lease, create, get, put, patch, apply, remove }) {
    await create(lease(), "dryRun=All");
    await apply(lease(), "fieldManager=a&dryRun=All");
    await get();
    const { metadata } = await create(lease());
    await create(lease(), "dryRun=All");
    await put(lease(held("b"), metadata), "dryRun=All");
    await patch(MERGE, { spec: held("c") }, "dryRun=All");
    await patch(MERGE, { spec: held("c") }, "dryRun=true");
    await remove(undefined, "dryRun=All");
    await remove({ dryRun: ["All"], propagationPolicy: "Background" });
    await remove(protobuf("DeleteOptions", { 5: "All" }));
    await remove({ dryRun: ["Some"] });
    await remove({ dryRun: "All" });
    await remove("{");
    await get();
  },
  async preconditions({ name, lease, create, get, put, patch, apply, remove }) {
    const old = await create(lease());
    const { uid, resourceVersion } = old.metadata;
    await remove();
    await put(old);
    await put(protobuf("Lease", { 1: { 1: name, 5: uid, 6: resourceVersion } }));
    await apply(lease(held("a"), { uid }), "fieldManager=a");
    const { metadata } = await create(lease(held("b"), { uid }));
    await put(old);
    await put(lease(held("a"), { ...metadata, uid }));
    await put(lease({ leaseDurationSeconds: 0 }, { resourceVersion }));
    await patch(MERGE, { metadata: { uid } });
    await apply(lease(held("b"), { uid }), "fieldManager=a");
    await remove({ preconditions: { uid } });
    await remove(undefined, `uid=${uid}`);
    await remove(undefined, `resourceVersion=${resourceVersion}`);
    await remove(protobuf("DeleteOptions", { 2: { 1: uid } }));
    await remove(protobuf("DeleteOptions", { 2: { 2: resourceVersion } }));
    await remove({ preconditions: { resourceVersion: 1 } });
    await get();
    await remove({ preconditions: { uid: metadata.uid } });
  },
  async owners({ name, lease, create, put, patch, apply }) {
    const owned = (...ownerReferences) => lease(held("a"), { ownerReferences });
    await create(owned(owner("a", { uid: "" })));
    await create(owned(owner("a", { controller: true }), owner("b", { controller: true })));
    await create(owned(owner("a", { controller: true })));
    await patch(STRATEGIC, owned(owner("b")));
    await patch(STRATEGIC, owned({ uid: "uid-a", controller: false }));
    await patch(MERGE, owned(owner("c")));
    await apply(owned(owner("d")), "fieldManager=a");
    const { metadata } = await apply(lease(), "fieldManager=a");
    const reference = { 1: "Pod", 3: "e", 4: "uid-e", 5: "v1", 6: 1 };
    await put(protobuf("Lease", { 1: { 1: name, 6: metadata.resourceVersion, 13: reference }, 2: { 1: "a" } }));
  },
  async "json-patch"({ lease, create, get, patch }) {
    const run = (...operations) => patch(JSON_PATCH, operations);
    const path = "/spec/holderIdentity";
    await run({ op: "remove", path });
    const { metadata } = await create(lease());
    await run({ op: "test", path, value: "a" }, { op: "replace", path, value: "b" });
    await run({ op: "replace", path, value: "c" }, { op: "test", path, value: "a" });
    await run({ op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion });
    await run({ op: "remove", path: "/metadata/resourceVersion" });
    await run(
      { op: "add", path: "/metadata/labels", value: {} },
      { op: "copy", from: path, path: "/metadata/labels/a.io~1b" },
    );
    await run({ op: "move", from: path, path: "/metadata/labels/last" });
    await run({ op: "remove", path });
    await run({ op: "test", path, value: null });
    await run({ op: "replace", path, value: "d" });
    await run({ op: "replace", path, value: 1 });
    await run({ op: "replace", path: "/metadata/name", value: "other" });
    await run({ op: "swap", path });
    await patch(JSON_PATCH, {});
    await get();
  },
  async "apply-election"({ lease, apply, patch }) {
    const from = ({ metadata: { resourceVersion } }, spec) => ({ ...TYPE, metadata: { resourceVersion }, spec });
    const empty = await apply(lease(null, { labels: { app: "jobs" } }), "fieldManager=setup");
    const won = await apply(from(empty, held("a")), "fieldManager=elector&force=true");
    await apply(from(empty, held("b")), "fieldManager=elector&force=true");
    const renewal = from(won, { renewTime: "2026-12-21T10:00:00.123456Z" });
    const renewed = await patch(STRATEGIC, renewal, "fieldManager=elector");
    await patch(STRATEGIC, from(renewed, { holderIdentity: null, renewTime: null }), "fieldManager=elector");
  },
  async "apply-ownership"({ lease, apply, patch }) {
    await apply(lease());
    await apply({ spec: held("a") }, "fieldManager=a");
    await apply({ ...TYPE, spec: held("a") }, "fieldManager=a");
    const created = await apply(lease({ ...held("a"), leaseTransitions: 1 }), "fieldManager=a");
    await apply(lease(created.spec), "fieldManager=a");
    await apply(created, "fieldManager=a");
    await apply(lease(held("b")), "fieldManager=b");
    await apply(lease(held("b")), "fieldManager=b&force=true");
    await apply(lease({}), "fieldManager=a");
    await patch(MERGE, { spec: held("c") });
    await apply(lease(held("b")), "fieldManager=b");
    await patch(MERGE, {}, "force=true");
    await patch(MERGE, { metadata: { managedFields: [{}] } });
    await patch(MERGE, { spec: held("d") });
    await apply(lease(held("b")), "fieldManager=b");
    await apply(lease(held("b")), "fieldManager=b&force=true");
    await apply(lease(held(null)), "fieldManager=b");
    await apply(lease({ holder: "b" }), "fieldManager=b");
    await apply(lease(held("b"), { labels: { a: "b" } }), "fieldManager=b");
    await apply(lease(held("b")), "fieldManager=b");
  },
  async validation({ name, lease, create, patch, list }) {
    for (const mode of ["Strict", "Warn", "Ignore", "Loose"]) {
      await create(lease({ holder: "a" }), `dryRun=All&fieldValidation=${mode}`);
    }
    for (const spec of ["text", [], { leaseDurationSeconds: 2 ** 31 }]) await create(lease(spec));
    for (const time of [
      "02-30T10:00:00.000000Z",
      "12-21T10:00:00.abcdefZ",
      "12-21T10:00:00Z",
      "12-31T23:59:60.000000Z",
    ]) {
      await create(lease({ renewTime: `2026-${time}` }));
    }
    for (const metadata of [{ labels: { "a b": "c" } }, { labels: { a: "b c" } }, { annotations: { $metadata: "" } }]) {
      await create(lease({}, metadata));
    }
    for (const resourceVersion of [1, "1"]) await create(lease({}, { resourceVersion }));
    await create(protobuf("Lease", { 1: { 1: name }, 2: { 1: "a", 4: { 1: 1_800_000_000, 2: 123_456_789 } } }));
    await patch(MERGE, { spec: { holder: "a" } }, "fieldValidation=Strict");
    await patch(MERGE, { spec: { holder: "a" } });
    await patch(MERGE, []);
    for (const query of ["labelSelector=!!a", "labelSelector=a=b=c", "labelSelector=a,", "continue=x", "limit=x"]) {
      await list(query);
    }
    await list("resourceVersionMatch=Exact");
  },
  async watch({ lease, create, patch, remove, watch }) {
    const first = await create(lease());
    const second = await patch(MERGE, { spec: held("b") });
    await remove();
    await create(lease(held("c")));
    await watch(`resourceVersion=${first.metadata.resourceVersion}`);
    await watch(`resourceVersion=${second.metadata.resourceVersion}`);
    await watch("");
  },
};

/** Runs a scenario, and returns its responses without the values that differ between servers. */
export async function play(name, server, headers = {}) {
  const responses = [];
  const seen = { uid: [], resourceVersion: [] };
  const normalize = (key, value) => {
    if (["time", "creationTimestamp"].includes(key)) return "a time";
    if (value?.kind === "Status") return { status: value.status, reason: value.reason };
    // The real server sorts by a timestamp in seconds.
    const order = ({ manager, operation }) => manager + operation;
    if (key === "managedFields") return value.toSorted((a, b) => order(a).localeCompare(order(b)));
    // A dry run of a create has no version, and its UID is never used again.
    if (key === "metadata" && value.uid && !value.resourceVersion) return { ...value, uid: undefined };
    if (!seen[key] || !value || value.startsWith("uid-")) return value;
    if (!seen[key].includes(value)) seen[key].push(value);
    return `#${seen[key].indexOf(value)}`;
  };
  async function send(method, path, query, body, type = Buffer.isBuffer(body) ? PROTOBUF : "application/json") {
    const response = await fetch(`${server}${LEASES}${path}?${query ?? ""}`, {
      method,
      headers: { ...headers, accept: "application/json", "content-type": type, "user-agent": "test/1" },
      ...(body && { body: typeof body === "string" || Buffer.isBuffer(body) ? body : JSON.stringify(body) }),
    });
    const lines = (await response.text()).split("\n").filter(Boolean);
    const warning = response.headers.get("warning");
    const bodies = lines.map((line) => JSON.parse(JSON.stringify(JSON.parse(line), normalize)));
    responses.push({ method, code: response.status, ...(warning && { warning }), bodies });
    return lines[0] && JSON.parse(lines[0]);
  }
  const list = (query) => send("GET", "", `fieldSelector=metadata.name=${name}&${query}`);
  await SCENARIOS[name]({
    name,
    lease: (spec = held("a"), metadata = {}) => ({ ...TYPE, metadata: { name, ...metadata }, ...(spec && { spec }) }),
    create: (body, query) => send("POST", "", query, body),
    get: () => send("GET", `/${name}`),
    put: (body, query) => send("PUT", `/${name}`, query, body),
    patch: (type, body, query) => send("PATCH", `/${name}`, query, body, type),
    apply: (body, query) => send("PATCH", `/${name}`, query, body, APPLY),
    remove: (body, query) => send("DELETE", `/${name}`, query, body),
    list,
    watch: (query) => list(`watch=True&timeoutSeconds=1&${query}`),
  });
  return responses;
}
