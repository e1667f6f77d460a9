// Whatever a page exports can be imported, and has the whole run.

import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { test } from "node:test";

import { Lab, until } from "../../worker/tests/support.mjs";
import { sweep } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, baseURL, browserForTests, openTab } from "./pages.mjs";
import { button, download, sees } from "./presenting.mjs";
import { LAPTOP, RunningPage } from "./running-page.mjs";
import { DEPOSIT, editorOf, openExample, runAll } from "./sandbox-page.mjs";

const browser = browserForTests({ optimizeWasm: true });

async function exported(page, format) {
  await page.getByTestId("share").click();
  await page.locator(".take-along details").evaluate((details) => (details.open = true));
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, format).click()]);
  await page.keyboard.press("Escape");
  return file.path();
}

async function sharedLink(page) {
  await page.getByTestId("share").click();
  const link = await until(() => page.getByTestId("link-text").inputValue());
  await page.keyboard.press("Escape");
  return link;
}

async function importFile(page, path) {
  await page.goto("about:blank");
  await page.goto(`/lab#${DEPOSIT}`);
  await page.getByLabel("Import a file").setInputFiles(path);
}

/** Resends A's rejected write with B's token, which erases B's deposit. */
async function resendStaleWrite(page) {
  await page
    .getByRole("button", { name: /^A to Ledger: write/ })
    .last()
    .click();
  await button(page, "Edit and resend").click();
  const body = page.getByLabel("Request body (JSON)");
  await body.fill((await body.inputValue()).replace(/(?<="token": )\d/, (token) => Number(token) + 1));
  await body.press("Control+Enter");
}

const resentWrite = (page) => page.getByRole("button", { name: /^Inspector to Ledger: write/ }).waitFor();

test("a request that is resent in the sandbox is in its script, its link and its picture", () =>
  browser.visit({}, async (page) => {
    await page.goto("/lab#lesson=the-paused-holder&variant=strict&step=wakes");
    await openTab(page, "Requests");
    await resendStaleWrite(page);
    await resentWrite(page);
    await page.getByRole("heading", { name: /^write: Inspector/ }).waitFor();
    await until(async () => /Inspector send write ledger .*token=3/.test(await editorOf(page).inputValue()));
    const verdict = await page.getByTestId("stake").first().textContent();

    const link = await sharedLink(page);
    await page.getByTestId("share").click();
    await page.getByText("Export or embed").click();
    const picture = await download(page, "SVG image");
    assert.ok(picture.includes("write $95 · token 3") && picture.includes(verdict));
    await page.goto("about:blank");
    await page.goto(link);
    await resentWrite(page);
    assert.equal(await page.getByTestId("stake").first().textContent(), verdict);
  }));

test("a request that is resent in the running system is in its link", () =>
  browser.visit(LAPTOP, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await system.sendStaleToken();
    await resendStaleWrite(page);
    await resentWrite(page);
    await page.goto(await sharedLink(page));
    await editorOf(page).field.waitFor();
    await resentWrite(page);
  }));

test("a title with markup and a control character exports images that import", () =>
  browser.visit({}, async (page) => {
    await openExample(page, "A paused holder, without fencing");
    const editor = editorOf(page);
    const text = (await editor.inputValue()).replace(/^title .*/m, 'title "<svg>\v fencepost-scene> <x"');
    await editor.fill(text);
    await runAll(page);
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    const files = [];
    for (const format of ["PNG image", "SVG image", "Script"]) files.push(await exported(page, format));
    for (const file of files) {
      await importFile(page, file);
      await until(async () => (await editor.inputValue()) === text, "the exported script");
    }
  }));

test("the lab of a client that logs nothing exports its arrows, and images that import", () =>
  browser.visit({}, async (page) => {
    const lab = await Lab.create({ fetch: (path, init) => fetch(baseURL + path, init) });
    const { token } = await lab.ask("leases/orders/acquire", { holder: "worker", ttl_ms: 60_000 });
    const fence = { lease: "orders", token, key: "balance" };
    await lab.ask("resources/ledger/read", fence);
    await lab.ask("resources/ledger/write", { ...fence, value: 1 });
    await lab.ask("leases/orders/release", { token });
    const { last_seq: nEvents } = await lab.inspect();
    await page.goto(`/labs/${lab.id}`);
    await sees(page, `Event ${nEvents} of ${nEvents}`);
    const mermaid = readFileSync(await exported(page, "Mermaid"), "utf8");
    assert.deepEqual(mermaid.match(/(?<=n0->>n\d: )\w+/g), ["acquire", "read", "write", "release"]);

    for (const file of [await exported(page, "PNG image"), await exported(page, "SVG image")]) {
      await importFile(page, file);
      await sees(page, `Event ${nEvents} of ${nEvents}`);
    }
  }));

test("a lesson's Mermaid export has the names and the labels on screen", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    const mermaid = readFileSync(await exported(page, "Mermaid"), "utf8");
    assert.match(mermaid, /as Lock service\n.*: read: empty, so \$0\n/s);
    assert.doesNotMatch(mermaid, /token/);
  }));

/** Runs in the page. */
function watchWasmMemory() {
  const original = WebAssembly.instantiateStreaming;
  WebAssembly.instantiateStreaming = async (...args) => {
    const result = await original(...args);
    globalThis.wasmMemory ??= result.instance.exports.memory;
    return result;
  };
}

// A round has five events, so the larger case all but fills the log.
for (const nRounds of sweep([400, 3_990])) {
  test(`the recording of ${nRounds} rounds imports within three times the size of its full log`, (t) =>
    browser.visit({}, async (page) => {
      const lab = await Lab.create({ fetch: (path, init) => fetch(baseURL + path, init) });
      for (let round = 1; round <= nRounds; round += 1) {
        const holder = { holder: "worker", request_id: `request-${round}`, ttl_ms: 60_000 };
        const { token } = await lab.ask("leases/orders/acquire", holder);
        const fence = { lease: "orders", token, key: "balance" };
        await lab.ask("resources/ledger/read", fence);
        await lab.ask("resources/ledger/write", { ...fence, value: round, write_id: `write-${round}` });
        await lab.ask("leases/orders/release", { token });
      }
      const { last_seq: nEvents } = await lab.inspect();
      await page.goto(`/labs/${lab.id}`);
      await sees(page, `Event ${nEvents} of ${nEvents}`);
      const file = await exported(page, "Recording");

      await page.addInitScript(watchWasmMemory);
      await page.goto(`/lab#${DEPOSIT}`);
      await new LessonPage(page).ready();
      const memory = () => page.evaluate(() => globalThis.wasmMemory.buffer.byteLength);
      const before = await memory();
      await page.getByLabel("Import a file").setInputFiles(file);
      await sees(page, `Event ${nEvents} of ${nEvents}`);
      // The page expands the file's changes to full records.
      const [used, size] = [(await memory()) - before, JSON.stringify(await lab.log()).length];
      t.diagnostic(`${used} bytes of memory for a log of ${size}`);
      assert.ok(used <= 3 * size);
      assert.ok(statSync(file).size < size, "a large recording continues with changes");
    }));
}

test("a slow import or export shows its progress, and can be canceled", () =>
  browser.visit({}, async (page) => {
    const event = (seq) => ({ seq, at_ms: 1, node: "lab", lamport: 1, local_seq: seq, kind: "noted", text: "Hello" });
    const events = Array.from({ length: 20_000 }, (_, index) => event(index + 1));
    const buffer = Buffer.from(JSON.stringify({ recording: 1, events }));
    const open = () => page.getByLabel("Open a recording").setInputFiles({ name: "a.json", mimeType: "", buffer });
    /** Makes every event seem to take this long. */
    const setEventMs = (ms) =>
      page.evaluate((step) => {
        let extraMs = performance.now() - Performance.prototype.now.call(performance);
        performance.now = () => Performance.prototype.now.call(performance) + (extraMs += step);
      }, ms);
    const cancel = async (scope, title) => {
      const progress = scope.getByText(new RegExp(`${title}… [\\d,]+ events so far`));
      await progress.waitFor();
      await scope.getByRole("button", { name: "Cancel" }).click();
      await progress.waitFor({ state: "detached" });
    };
    await page.goto("/labs");
    await page.locator("#shell").waitFor({ state: "detached" });
    await setEventMs(200);
    await open();
    await cancel(page, "Importing");
    await sees(page, "You canceled the import.");

    await setEventMs(0);
    await open();
    await sees(page, "Event 20000 of 20000");
    assert.equal(await page.getByText("nearly full").count(), 0, "a recording accepts no requests");
    await page.setViewportSize({ width: 390, height: 664 });
    const latest = await page.getByTestId("newest").boundingBox();
    assert.ok(latest.x + latest.width <= 390, "a long log's controls fit a phone");
    const downloads = [];
    page.on("download", (file) => downloads.push(file.suggestedFilename()));
    await page.getByTestId("share").click();
    await setEventMs(200);
    await button(page, "Recording").click();
    const notices = page.locator("[data-long-run]:visible");
    await notices.first().waitFor();
    assert.equal(await notices.count(), 1, "the page behind the dialog does not repeat the progress");
    await cancel(page.getByRole("dialog"), "Exporting");
    await setEventMs(0);
    await Promise.all([page.waitForEvent("download"), button(page, "Mermaid").click()]);
    assert.equal(downloads.length, 1, "the canceled export saved nothing");
  }));

test("a file opens in the encoding of its byte-order mark, and invalid text is rejected", () =>
  browser.visit({}, async (page) => {
    const load = (label, buffer) =>
      page.getByLabel(label).setInputFiles({ name: "file.txt", mimeType: "text/plain", buffer });
    const utf16 = (text) => Buffer.from(`\ufeff${text}`, "utf16le");
    await page.goto(`/lab#${DEPOSIT}`);
    await new LessonPage(page).ready();
    for (const [title, encode] of [
      ["Café 1", (text) => Buffer.from(`\ufeff${text}`)],
      ["Café 2", utf16],
      ["Café 3", (text) => utf16(text).swap16()],
      ["Caf\ufffd 4", Buffer.from],
    ]) {
      await load("Import a file", encode(`title "${title}"`));
      await sees(page, title);
    }
    await load("Import a file", Buffer.from('title "Café 5"', "latin1"));
    await sees(page, "This file is not UTF-8 text. If it is a text file, save it as UTF-8. The sandbox opens scripts");

    await page.goto("/progress");
    await load("Import progress", Buffer.from("GIF89a\0"));
    await sees(page, "This file is not UTF-8 text.");
    await load("Import progress", utf16('{"progress":1,"lessons":{"the-paused-holder":{"step":3,"of":7}}}'));
    await sees(page, "Lessons imported: 1.");
  }));

test("imported progress opens at the step that the list names, and the header follows at once", () =>
  browser.visit({}, async (page) => {
    await page.goto("/progress");
    const file = { progress: 1, lessons: { "the-paused-holder": { step: 3, of: 7 } } };
    const buffer = Buffer.from(JSON.stringify(file));
    await page.getByLabel("Import progress").setInputFiles({ name: "p.json", mimeType: "application/json", buffer });
    await page.locator("#continue").getByText("Continue").waitFor();
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    assert.equal(await lesson.step(), 3);
  }));
