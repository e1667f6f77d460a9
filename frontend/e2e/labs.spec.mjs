// A lab of one's own: a program's calls are drawn and judged, and can be broken from the page.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { GONE } from "./errors.mjs";
import { goBackAndReload } from "./history.mjs";
import { assertAccessible, assertAccessibleInBothThemes, baseURL, browserForTests, openTab } from "./pages.mjs";

const browser = browserForTests();

/** Opens a new lab's page; answers how to call it as a program does. */
async function openLab(page) {
  await page.goto("/labs");
  await page.getByRole("button", { name: "Create a lab" }).click();
  await page.getByRole("heading", { name: "Quickstart" }).waitFor();
  const lab = new URL(page.url()).pathname.split("/").at(-1);
  return async (path, body) => {
    const answer = await fetch(`${baseURL}/api/labs/${lab}/${path}`, { method: "POST", body: JSON.stringify(body) });
    return answer.json();
  };
}

/** The commands of the round, as the page gives them. */
async function commands(page) {
  await page.getByRole("tab", { name: "Quickstart" }).click();
  const texts = await page.locator(".round pre").allTextContents();
  const [, lab] = /^export LAB=(\S+)$/.exec(await page.locator(".lab-url pre").textContent());
  return texts.map((text) => /^curl -s (\S+) \\\n +-d '(.*)'$/s.exec(text.replace("$LAB", lab)).slice(1));
}

test("the five commands of the page are a round that is right", () =>
  browser.visit({}, async (page) => {
    await openLab(page);
    const outcomes = [];
    for (const [url, body] of await commands(page)) {
      const answer = await fetch(url, { method: "POST", body });
      outcomes.push((await answer.json()).outcome);
    }
    assert.deepEqual(outcomes, ["granted", "claimed", "value", "applied", "released"]);
    await page.getByRole("tab", { name: "Results" }).click();
    await page.getByRole("heading", { name: "1 round started", exact: true }).waitFor();
    await page.getByText("No mistakes found in your client's requests").waitFor();
  }));

test("a program's mistakes are told where they were made", () =>
  browser.visit({}, async (page) => {
    const ask = await openLab(page);
    await assertAccessibleInBothThemes(page, "empty");
    assert.equal(await page.getByRole("button", { name: "Why?" }).count(), 0, "an empty lab has nothing to explain");
    await ask("leases/job/acquire", { holder: "A", ttl_ms: 60_000 });
    const write = { lease: "job", token: 1, key: "n", value: 1 };
    await ask("resources/ledger/write", write);
    await ask("resources/ledger/claim", { lease: "job", token: 1 });
    await ask("resources/ledger/write", write);

    // From the page: the next write is stored, nobody hears of it, and the lease is gone.
    await page.getByRole("tab", { name: "Inject faults" }).click();
    await page.getByRole("button", { name: /let another client take over/ }).click();
    await page.getByText(/^Fault set: /).waitFor();
    const lost = { ...write, value: 2 };
    assert.equal((await ask("resources/ledger/write", lost)).reason, "lost");
    await page.getByText(/^Fault fired: /).waitFor();
    await ask("leases/job/acquire", { holder: "B", ttl_ms: 60_000 });
    await ask("resources/ledger/claim", { lease: "job", token: 2 });
    assert.equal((await ask("resources/ledger/write", lost)).outcome, "fenced");

    await page.getByRole("tab", { name: "Results" }).click();
    await page.getByText(/this grant stored the same value at event \d+/).click();
    await page.getByText(/A's write of n = 2 with token 1 is rejected/).first().waitFor();
    await page.getByText("Not stored: claim with this token first").click();
    await page.getByText(/token 1 has not claimed resource ledger/).first().waitFor();
    await assertAccessibleInBothThemes(page, "with verdicts");
    for (const tab of ["Quickstart", "Inject faults", "Objects", "Transcript"]) {
      await (["Objects", "Transcript"].includes(tab) ? openTab(page, tab) : page.getByRole("tab", { name: tab }).click());
      await assertAccessibleInBothThemes(page, tab);
    }
  }));

test("a lab that does not exist is said to be gone, and a new one is one press away", () =>
  browser.visit({ networkErrors: GONE }, async (page) => {
    await page.goto(`/labs/${"a".repeat(26)}`);
    await page.getByText("This lab has expired.").waitFor();
    await page.getByRole("button", { name: "Start in a new lab" }).click();
    await page.getByRole("button", { name: "Create a lab" }).waitFor();
  }));

test("somebody else looks on, and has nothing to act with", () =>
  browser.visit({}, async (page, context) => {
    const ask = await openLab(page);
    const guest = await context.newPage();
    await guest.goto(await page.getByTestId("view").getAttribute("href"));
    await guest.getByText("This view is read-only").waitFor();
    await ask("leases/job/acquire", { holder: "A", ttl_ms: 60_000 });
    await guest.getByLabel("lease job: held by A").waitFor();
    for (const name of ["Quickstart", "Inject faults"]) {
      assert.equal(await guest.getByRole("tab", { name }).count(), 0);
    }
    await assertAccessible(guest, "looking on");
  }));

test("a client's text is never rendered as HTML", () =>
  browser.visit({}, async (page) => {
    const ask = await openLab(page);
    const text = '<img src="x" onerror="document.title=1"><b>bold</b>';
    const event = { seq: 0, at_ms: 1, node: "client/A", lamport: 1, local_seq: 1, kind: "noted", text };
    assert.equal((await ask("events", { events: [event] })).outcome, "recorded");
    await openTab(page, "Transcript");
    await page.getByText(text).first().waitFor();
  }));

/** What a trial has left beside its report. */
const recording = (name) => {
  const log = readFileSync(new URL(`../../worker/protocol/tests/trials/${name}.json`, import.meta.url), "utf8");
  return { name: "trial.json", mimeType: "application/json", buffer: Buffer.from(`{"recording":1,"events":${log}}`) };
};

test("the recording of a failed trial opens with its verdict, and each fact at its event", () =>
  browser.visit({}, async (page) => {
    await page.goto("/labs");
    const file = page.getByLabel("Open a recording");
    await file.setInputFiles({ name: "x.json", mimeType: "application/json", buffer: Buffer.from("{}") });
    await page.getByRole("alert").filter({ hasText: "not a recording, or it is incomplete" }).waitFor();
    await file.setInputFiles(recording("writes-without-ids"));
    await page.getByRole("heading", { name: "Failed" }).waitFor();
    await page.getByRole("button", { name: /The client retried the write and received/ }).click();
    await page.getByText("42 of 76").waitFor();
    await assertAccessible(page, "a recording");
  }));

test("a link leads to the event that it names", () =>
  browser.visit({}, async (page) => {
    const post = await openLab(page);
    for (const holder of ["A", "B", "C"]) await post("leases/job/acquire", { holder, ttl_ms: 60_000 });
    await page.goto(`${new URL(page.url()).pathname}#2`);
    await page.reload();
    await page.getByText(/^Event 2 of \d+$/).waitFor();
  }));

test("two electors lead at once, and the page says so at the write that proves it", () =>
  browser.visit({}, async (page) => {
    const ask = await openLab(page);
    await page.getByRole("tab", { name: "Kubernetes" }).click();
    const config = await page.getByText(/kubernetes\/config > lab\.yaml/).innerText();
    const [, address] = /^curl -s (\S+)/.exec(config);
    const [, server] = /server: "(.*)"/.exec(await (await fetch(address)).text());
    const leases = `${server}/apis/coordination.k8s.io/v1/namespaces/default/leases`;
    const elect = async (method, path, holderIdentity, resourceVersion) => {
      const metadata = { name: "job", resourceVersion };
      const body = JSON.stringify({ metadata, spec: { holderIdentity, leaseDurationSeconds: 15 } });
      const headers = { "content-type": "application/json" };
      return (await (await fetch(leases + path, { method, headers, body })).json()).metadata.resourceVersion;
    };
    const first = await elect("POST", "", "host-1");
    await ask("resources/ledger/claim", { lease: "job", token: Number(first) });
    const second = await elect("PUT", "/job", "host-2", first);
    await ask("resources/ledger/claim", { lease: "job", token: Number(second) });
    await ask("resources/ledger/write", { lease: "job", token: Number(first), key: "n", value: 1 });
    await page.getByRole("tab", { name: "Results" }).click();
    await page.getByText(/A write from former leader host-1 arrived after host-2 took over at version 2/).waitFor();
    await page.getByRole("button", { name: /client host-1, may still act as leader/ }).or(page.getByLabel(/host-1, may still act as leader/)).first().waitFor();
  }));

test("a lab opens on the quickstart while it is empty, and on the results afterward", () =>
  browser.visit({}, async (page) => {
    const post = await openLab(page);
    await post("leases/job/acquire", { holder: "A", ttl_ms: 60_000 });
    await page.getByText("holds the lease").first().waitFor();
    await page.getByRole("tab", { name: "Quickstart", selected: true }).waitFor();
    await page.reload();
    await page.getByTestId("tally").waitFor();
  }));

for (const [path, input] of [
  ["/labs", "Open a recording"],
  ["/lab#scripts", "Import a file"],
]) {
  test(`Back returns from a recording to ${path}`, () =>
    browser.visit({}, async (page) => {
      await page.goto(path);
      await page.getByLabel(input).setInputFiles(recording("writes-without-ids"));
      await page.getByTestId("verdict").waitFor();
      await goBackAndReload(page);
      await page.getByLabel(input).waitFor({ state: "attached" });
    }));
}
