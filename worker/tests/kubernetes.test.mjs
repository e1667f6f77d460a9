// A lab as electors know it: each answer beside that of a real API server, and what the log makes of it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { converse } from "./kubernetes/conversation.mjs";
import { Lab, call, serverForTests } from "./support.mjs";

const holder = serverForTests();
const LEASES = "/kubernetes/apis/coordination.k8s.io/v1/namespaces/default/leases";

const real = JSON.parse(readFileSync(new URL("kubernetes/answers.json", import.meta.url), "utf8"));

/** Where a lab says something else, and why. */
const OTHERWISE = {
  "an update from a version that is no number": { code: 400, reason: "BadRequest" }, // the real one fails
  "another group": { code: 404, reason: "NotFound" }, // the real one has words only
};

/** What an elector goes by. */
function decisive({ code, said, isNewVersion }) {
  if (said.kind === "Status") return { code, reason: said.reason, status: said.status };
  if (said.kind === "Table") return { code, rows: said.rows.map(({ cells }) => cells.slice(0, 2)) };
  return { code, said, isNewVersion };
}

test("each answer is that of a real API server", async () => {
  const lab = await Lab.create(holder.server);
  const ours = await converse(`${holder.server.url}${lab.path}/kubernetes`);
  for (const [nth, { says, ...answer }] of ours.entries()) {
    const otherwise = OTHERWISE[says] && { ...OTHERWISE[says], status: "Failure" };
    assert.deepEqual(decisive(answer), otherwise ?? decisive(real[nth]), `${says}: ${JSON.stringify(answer)}`);
    assert.ok(answer.code < 400 || answer.said.message.length > 10, says);
  }
});

const lease = (holderIdentity, resourceVersion) => ({
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name: "jobs", namespace: "default", resourceVersion },
  spec: { holderIdentity, leaseDurationSeconds: 15 },
});

test("the fence knows who led when a lease had this version", async () => {
  const lab = await Lab.create(holder.server);
  const long = "operator-7c9f8d6b5a-x_3f0c2c5e-6a0d-4d7b-9f5e-0123456789ab";
  const { body: first } = await lab.call("POST", LEASES, lease("py-a"));
  const { body: second } = await lab.call("PUT", `${LEASES}/jobs`, lease(long, first.metadata.resourceVersion));
  const { body: third } = await lab.call("PUT", `${LEASES}/jobs`, lease("", second.metadata.resourceVersion));
  assert.deepEqual([second.spec.holderIdentity, third.spec.holderIdentity], [long, ""]);
  const token = Number(second.metadata.resourceVersion);
  assert.equal((await lab.ask("resources/db/claim", { lease: "jobs", token })).outcome, "claimed");
  await lab.ask("resources/db/claim", { lease: "jobs", token: 999 });

  const events = await lab.log();
  const claims = events.filter(({ kind }) => kind === "claimed");
  assert.deepEqual(claims.map(({ is_unknown: isUnknown }) => Boolean(isUnknown)), [false, true]);
  const short = "operator-7c9f8d:f5e-0123456789ab";
  assert.ok(claims[0].request.startsWith(`${short}.`), claims[0].request);
  const stored = events.filter(({ kind }) => kind === "election_stored");
  assert.deepEqual(stored.map((one) => one.holder), ["py-a", long, undefined]);
  assert.ok(stored[2].request.startsWith(`${short}.`), "whoever gives it back is known by what it had");
});

test("an elector looks as often as it likes, and the log does not grow", async () => {
  const lab = await Lab.create(holder.server);
  await lab.call("POST", LEASES, lease("a"));
  const before = (await lab.log()).length;
  for (let n = 0; n < 5; n += 1) assert.equal((await lab.call("GET", `${LEASES}/jobs`)).status, 200);
  assert.equal((await lab.log()).length, before);
});

test("a watch reports changes and ends at its timeout", async () => {
  const lab = await Lab.create(holder.server);
  const { body: made } = await lab.call("POST", LEASES, lease("a"));
  const version = made.metadata.resourceVersion;
  const watch = async (more) => {
    const { text } = await lab.call("GET", `${LEASES}?watch=true&timeoutSeconds=1${more}`);
    return text.trim().split("\n").filter(Boolean).map((line) => JSON.parse(line));
  };
  assert.deepEqual(await watch(""), [{ type: "ADDED", object: made }]);
  assert.deepEqual(await watch(`&resourceVersion=${version}`), []);
  await lab.call("PUT", `${LEASES}/jobs`, lease("b", version));
  const [{ type, object }] = await watch(`&resourceVersion=${version}`);
  assert.deepEqual([type, object.spec.holderIdentity], ["MODIFIED", "b"]);
});

test("what the lab says no to is a Status as well", async () => {
  const lab = await Lab.create(holder.server);
  const nowhere = `/api/labs/${"a".repeat(26)}${LEASES}/jobs`;
  const large = JSON.stringify({ ...lease("a"), more: "x".repeat(70_000) });
  await lab.control("apiserver/kubernetes", "faults", [{ message: "get", action: "unreachable" }]);
  for (const [answer, code, reason] of [
    [await call(holder.server, "GET", nowhere), 404, "NotFound"],
    [await lab.call("POST", LEASES, large), 413, "RequestEntityTooLarge"],
    [await lab.call("GET", `${LEASES}/jobs`), 503, "ServiceUnavailable"],
  ]) {
    assert.deepEqual([answer.status, answer.body.kind, answer.body.code, answer.body.reason], [code, "Status", code, reason]);
    assert.match(answer.headers.get("content-type"), /^application\/json/);
  }
});

test("a lab has a kubeconfig of its own", async () => {
  const lab = await Lab.create(holder.server);
  const answer = await lab.call("GET", "/kubernetes/config");
  assert.match(answer.text, new RegExp(`server: "http://[^"]+${lab.path}/kubernetes"`));
  assert.match(answer.headers.get("content-type"), /yaml/);
});

/** What electors really sent to a lab, each of them two copies of which one was paused. */
const recorded = JSON.parse(readFileSync(new URL("kubernetes/recorded.json", import.meta.url), "utf8"));
for (const [elector, requests] of Object.entries(recorded)) {
  test(`${elector} finds what it found`, async () => {
    const lab = await Lab.create(holder.server);
    for (const [nth, { method, path, type, accept, body, protobuf, code }] of requests.entries()) {
      const headers = { ...(accept && { accept }), ...(type && { "content-type": type }) };
      // One of them names no type, and `fetch` would for a text.
      const sent = protobuf ? Buffer.from(protobuf, "base64") : body && Buffer.from(body);
      const url = `${lab.path}${LEASES.replace("/leases", path)}`;
      const answer = await holder.server.fetch(url, { method, headers, body: sent });
      assert.equal(answer.status, code, `${nth}: ${method} ${path}: ${await answer.text()}`);
    }
    const stored = (await lab.log()).findLast(({ kind }) => kind === "election_stored");
    assert.match(stored.holder, /^(vm_|py-|js-|java-)/);
    assert.equal(stored.lasts_ms, 15_000);
  });
}
