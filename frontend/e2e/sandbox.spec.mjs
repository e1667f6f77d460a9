// The workbench: a scene is built by hand, passed on in a link, a picture and a file, and played there.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { LessonPage, assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import { DEPOSIT, addStep, editorOf, fragmentOf, openExample, openLibrary, runAll, selectFromMore } from "./sandbox-page.mjs";

const browser = browserForTests();

/** A link of the first release that had any: it opens for ever. */
const FIRST_LINK =
  "step=3&deflate=287.eJx9kLFOxTAMRfd8xVV3BgbGh9TO_IRJL68RaVpsR-XzUUIrBhDrvZbPsT15JoYXcQ4h5sTihhFTyBQjNp2pFpS2VY1E5nynBq2ZdpZQ7pKU85l-j_ykwZw7tkIMIxYx-NL2iHEIwAiJHzXphYJ7vj1aAICHZ9xVinPugzFLWi-Ds-9Z73epRownzo8Nw9RxyVG2o7EOSY5aPOULxs89KRtt-tNjTeW3yfSvyclflP3gQ95pkDLj0OS05qG0ujbXdlWPr6e9SpYSeXu6tr6xRM7hC78whzk";

class Workbench {
  constructor(page) {
    this.page = page;
    this.title = page.getByTestId("scene-title");
    this.script = editorOf(page);
    this.stage = page.getByRole("region", { name: "Diagram" });
    this.unreadable = page.getByTestId("unreadable");
  }

  async open(fragment = DEPOSIT) {
    // The same page with another fragment would stay.
    await this.page.goto("about:blank");
    await this.page.goto(`/lab#${fragment}`);
  }

  /** Types what happens next, and waits for what is said of it. */
  async act(line, said) {
    await addStep(this.page, line);
    await this.says(said);
  }

  says(sentence) {
    return this.stage.locator(".stage-caption").getByText(sentence).waitFor();
  }

  async link() {
    await this.page.getByTestId("share").click();
    const field = this.page.getByTestId("link-text");
    await this.page.waitForFunction(() => document.querySelector("[data-testid=link-text]")?.value.includes("deflate="));
    return field.inputValue();
  }

  async save(what, folder) {
    await this.link();
    await this.page.getByText("Export or embed").click();
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.page.getByTestId(`save-${what}`).click()]);
    const path = join(folder, file.suggestedFilename());
    await file.saveAs(path);
    await this.page.keyboard.press("Escape");
    return path;
  }
}

test("what is done by hand is a script, a link and a picture that play it again", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    await openExample(page);
    await selectFromMore(page, "Simulate");
    await bench.act("A acquire orders ttl=10min", /with token 1/);
    await bench.act("A claim ledger", /claims the ledger/);
    await bench.script.fill((await bench.script.inputValue()).replace("clients A B", "clients A B C"));
    await page.getByRole("button", { name: /^client C/ }).waitFor();
    await bench.stage.getByRole("button", { name: "Pause A" }).click();
    await bench.says(/A pauses/);
    await page.getByRole("button", { name: /^Lock service:/ }).click();
    await page.getByRole("button", { name: "Skip to expiry" }).click();
    await page.getByRole("button", { name: /^Lock service: free/ }).waitFor();
    await bench.act("C acquire orders ttl=10min", /token 2/);
    await bench.act("C claim ledger", /rejects tokens below 2/);
    await bench.act("resume A", /A resumes/);
    await bench.act("A write ledger balance=5", /rejected/);
    await assertAccessible(page, "a scene");

    assert.match(await bench.script.inputValue(), /pause A\n {2}wait until orders expires\n/);
    await assertAccessible(page, "its script");
    const link = await bench.link();
    assert.ok(link.length < 600, `${link.length} characters`);
    await assertAccessible(page, "to take along");
    await page.keyboard.press("Escape");

    // Somebody else, on a phone.
    await browser.visit({ viewport: { width: 390, height: 844 } }, async (phone) => {
      await phone.goto(link);
      await new Workbench(phone).says(/with token 1 is rejected/);
    });

    const folder = mkdtempSync(join(tmpdir(), "fencepost-scene-"));
    for (const kind of ["svg", "png", "script"]) {
      const file = await bench.save(kind, folder);
      await bench.open();
      await page.getByLabel("Import a file").setInputFiles(file);
      await until(async () => (await bench.script.inputValue()).includes("clients A B C"));
      await bench.says(/with token 1 is rejected/);
    }
    const recording = await bench.save("recording", folder);
    await page.getByLabel("Import a file").setInputFiles(recording);
    await page.getByText("recording", { exact: true }).waitFor();
    rmSync(folder, { recursive: true });
  }));

test("one key leads to the clients in the picture, and Enter opens what they can do", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    await openExample(page);
    await bench.stage.getByRole("button", { name: "Ledger: nothing stored yet" }).waitFor();
    await page.keyboard.press("a");
    const client = bench.stage.getByRole("button", { name: "client A" });
    assert.equal(await client.evaluate((one) => one === document.activeElement), true);
    await page.keyboard.press("Enter");
    assert.equal(await client.getAttribute("aria-expanded"), "true");
  }));

test("a script that was opened with a mistake can be mended in its place", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    await bench.open();
    const buffer = Buffer.from("clients A\nleese orders\n");
    await page.getByLabel("Import a file").setInputFiles({ name: "mine.txt", mimeType: "text/plain", buffer });
    await page.getByTestId("script-problem").getByText("did you mean lease?").waitFor();
    assert.match(await bench.script.inputValue(), /leese orders/);
    await page.getByLabel("Import a file").setInputFiles({ name: "good.txt", mimeType: "text/plain", buffer: Buffer.from('title "Good"') });
    await bench.title.getByText("Good").waitFor();
    assert.match(await bench.script.inputValue(), /^title "Good"/);
    assert.equal(await page.getByTestId("script-problem").innerText(), "");
    await page.getByRole("button", { name: "Undo" }).click();
    assert.match(await bench.script.inputValue(), /leese orders/);
    await bench.open(FIRST_LINK);
    assert.match(await bench.script.inputValue(), /^title "Late"/);
  }));

test("a link of any release opens, and one that was cut or is of a later one says so", () =>
  browser.visit({ networkErrors: [404] }, async (page) => {
    const bench = new Workbench(page);
    await bench.open(FIRST_LINK);
    await bench.says(/with token 1 is rejected/);
    assert.equal(await bench.title.innerText(), "Late");
    for (const [fragment, says] of [
      [FIRST_LINK.slice(0, -40), /truncated: it has 247 of the scenario's 287 characters/],
      [FIRST_LINK.replace("eJx9", "eJx8"), /damaged/],
      [FIRST_LINK.replace("deflate", "zstd"), /a later release/],
      ["lesson=no-such-lesson", /no lesson at this URL/],
    ]) {
      await bench.open(fragment);
      assert.match(await bench.unreadable.innerText(), says);
    }
    await page.getByRole("button", { name: "Start a new scenario" }).click();
    await bench.title.getByText("A job ran twice").waitFor();
  }));

test("each lesson's scene is in a link that no chat cuts off", () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${DEPOSIT}`);
    const lengths = await page.evaluate(async () => {
      const course = await (await fetch("/lessons/index.json")).json();
      const length = async ({ slug }) => {
        const { script } = await (await fetch(`/lessons/${slug}.json`)).json();
        const packed = new Blob([script]).stream().pipeThrough(new CompressionStream("deflate"));
        return [slug, Math.ceil(((await new Response(packed).arrayBuffer()).byteLength * 4) / 3)];
      };
      return Promise.all(course.map(length));
    });
    assert.ok(lengths.length > 20);
    // The address of a copy, the step and the variant take the rest.
    for (const [slug] of lengths.filter(([, length]) => length > 1_800)) {
      // A lesson with a model shares only its open variant.
      const { focus } = await (await page.request.get(`/lessons/${slug}.json`)).json();
      for (const [variant, [{ step }]] of Map.groupBy(focus, (it) => it.variant)) {
        await page.goto(`/lessons/${slug}?rules=${variant}&step=${step}`);
        await page.getByTestId("share").click();
        const link = await until(() => page.getByTestId("link-text").inputValue());
        assert.ok(link.length < 1_900, `${slug} ${variant}: ${link.length}`);
      }
    }
  }));

test("a mistake in a script is told at its line, and a script from a word processor is read", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    await bench.open();
    await bench.script.fill("clients A\nlease orders\n\nstep one \"A asks\"\n  A acquire order ttl=2s\n");
    const problem = page.getByTestId("script-problem");
    await problem.getByText("Line 5").waitFor();
    assert.match(await problem.innerText(), /Line 5: order is not a declared lease: use orders, or declare it above the first step with lease order/);
    assert.equal((await page.locator(".cm-lintRange-error").allTextContents()).join(""), "A acquire order ttl=2s");
    await bench.script.fill("Clients A\r\nLease orders\r\n\tRules orders repaired\r\nStep one “A asks <b>loudly</b>”\r\n A Acquire orders TTL=2s");
    await runAll(page);
    await bench.says(/token 1/);
    assert.equal(await problem.innerText(), "");
    // What somebody has written is text, and nothing else.
    assert.equal(await page.locator("b", { hasText: "loudly" }).count(), 0);
    assert.ok(await page.getByRole("button", { name: "A asks <b>loudly</b>" }).count() > 0);
  }));

test("an hour in a scene takes no hour, and is one for everybody", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    await bench.open();
    await bench.script.fill(`clients A B
lease orders
rules orders repaired
step one "A, and then B"
  A acquire orders ttl=1h
  wait until orders expires
  B acquire orders ttl=1h`);
    await runAll(page);
    await bench.says("The lease is granted to client B for 60 min with token 2.");
    await page.getByText("This script waits for 1 h, which only the simulator can skip.").waitFor();
    // Whoever does something else at an earlier step tells another story, and keeps this one.
    await new LessonPage(page).startOver();
    await bench.stage.getByRole("button", { name: "Pause B" }).click();
    await page.getByText("Saved as a copy").waitFor();
    await openLibrary(page);
    assert.equal(await page.getByTestId("own-scenes").getByRole("button", { name: /^Delete / }).count(), 1);
  }));

test("an example opens without a lab, and can run live", () =>
  browser.visit({}, async (page) => {
    const bench = new Workbench(page);
    const labs = [];
    page.on("request", (request) => labs.push(...(request.url().endsWith("/api/labs") ? [request.method()] : [])));
    await openExample(page, "A paused holder, without fencing");
    await bench.says(/\$20 is lost/);
    assert.match(await page.getByTestId("badge").innerText(), /SIMULATED/);
    assert.deepEqual(labs, []);
    await runAll(page);
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    assert.deepEqual(labs, ["POST"]);
    await bench.says(/\$20 is lost/);
  }));

test("Share reports an error only if the link cannot be created", () =>
  browser.visit({}, async (page) => {
    await new LessonPage(page).open("the-paused-holder");
    await page.evaluate(() => {
      globalThis.CompressionStream = function () {
        return new TransformStream({ transform: () => new Promise((_, reject) => (globalThis.fail = reject)) });
      };
    });
    await page.getByTestId("share").click();
    await page.waitForFunction(() => "fail" in globalThis);
    assert.equal(await page.getByTestId("link-text").inputValue(), "");
    await page.evaluate(() => globalThis.fail(new Error("compression failed")));
    await page.getByRole("alert").getByText("This browser can't create links").waitFor();
  }));

test("a lesson ends in the workbench, with its scene and its step", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("somebody-elses-store");
    await page.getByTestId("share").click();
    await page.waitForFunction(() => document.querySelector("[data-testid=link-text]")?.value);
    assert.match(await page.getByTestId("link-text").inputValue(), /\/lab#step=0/);
    await page.keyboard.press("Escape");
    const bench = new Workbench(page);
    await bench.open("lesson=the-paused-holder&variant=strict&step=others");
    await bench.title.getByText("The paused holder").waitFor();
    await page.getByTestId("place").getByText(/You are at step \d of \d/).waitFor();
  }));

test("another site can embed a scenario, but not a room", () =>
  browser.visit({ viewport: { width: 720, height: 520 } }, async (page) => {
    await page.goto(`/embed#${FIRST_LINK.replace("step=3", "step=2")}`);
    await page.getByTestId("step").getByText("2 of 3: B has it now").waitFor();
    await page.getByTestId("next").click();
    await page.getByText(/with token 1 is rejected/).first().waitFor();
    assert.ok(await page.getByTestId("next").isDisabled());
    await assertAccessible(page, "a scene in another page");
    const may_frame = async (path) => (await fetch(baseURL + path)).headers.get("x-frame-options") === null;
    for (const path of ["/", "/embed", "/lab", "/lessons/the-fence", "/labs"]) assert.ok(await may_frame(path), path);
    for (const path of ["/room", "/room/abcdef", "/room/abcdef/lead"]) assert.ok(!(await may_frame(path)), path);
  }));

test("progress is taken to another browser, and lowers nothing there", () =>
  browser.visit({}, async (page) => {
    const folder = mkdtempSync(join(tmpdir(), "fencepost-progress-"));
    const keep = (progress) => page.evaluate((text) => localStorage.setItem("fencepost.progress", text), JSON.stringify(progress));
    await page.goto("/progress");
    await keep({ "the-lease": { step: 8, of: 8 }, "the-fence": { step: 2, of: 9 } });
    await page.reload();
    const [file] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-progress").click()]);
    const path = join(folder, "progress.json");
    await file.saveAs(path);
    await keep({ "the-lease": { step: 1, of: 8 }, "the-fence": { step: 7, of: 9 } });
    await page.reload();
    await page.getByLabel("Import progress").setInputFiles(path);
    await page.getByText("Lessons imported: 2").waitFor();
    const kept = await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.progress")));
    assert.deepEqual([kept["the-lease"].step, kept["the-fence"].step], [8, 7]);
    await assertAccessible(page, "progress");
    rmSync(folder, { recursive: true });
  }));

test("a card's menu asks for a lease that is long enough, and breaks and heals a coordinator", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    const bench = new Workbench(page);
    await openExample(page);
    await bench.stage.getByRole("button", { name: /^client A/ }).click();
    await page.getByRole("button", { name: /^Acquire/ }).first().click();
    await bench.says(/60 s/);

    await bench.open(fragmentOf('clients App\naccount alice bob\ntransaction t\nstep s "S"\nApp open alice balance=100\nApp open bob balance=100\nApp run t alice-30 bob+30'));
    await bench.stage.getByRole("button", { name: /^coordinator/i, expanded: false }).click();
    const menu = page.getByTestId("menu");
    await menu.getByRole("button", { name: "Heal", disabled: true }).waitFor();
    await menu.getByRole("button", { name: "Partition" }).click();
    await menu.getByText("faults active").waitFor();
    await bench.stage.getByRole("button", { name: "Crash the coordinator" }).click();
    await menu.getByText("down · faults active").waitFor();
    await menu.getByRole("button", { name: "Heal" }).click();
    await menu.getByRole("button", { name: "Heal", disabled: true }).waitFor();
  }));
