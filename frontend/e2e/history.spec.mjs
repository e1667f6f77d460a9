// A diagram with more rows than fit: scrolling, summaries, held messages, "Why?", exports and print.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { assertAccessible, browserForTests, rowsIn } from "./pages.mjs";
import { isUncovered, visibleRows } from "./rows.mjs";
import { fragmentOf } from "./sandbox-page.mjs";

const browser = browserForTests();
const LAPTOP = { viewport: { width: 1366, height: 680 } };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };

const reads = (n) => Array.from({ length: n }, (_, key) => `B read ledger key${key} token=none`).join("\n");
const lostUpdate = (nReads) => `clients A B
lease orders
resource ledger
rules ledger published guard=none
step one "One"
B acquire orders ttl=1h
B write ledger balance=100
B release orders
A read ledger balance token=none
B write ledger balance=120 token=1
step two "Two"
${reads(nReads)}
A write ledger balance=95 token=1`;

/** Runs a script in the sandbox until its `last` row is drawn, and returns the diagram. */
async function run(page, script, last = "is lost") {
  await page.goto(`/lab#${fragmentOf(script)}`);
  const diagram = page.getByRole("region", { name: "Diagram" });
  await drawn(diagram, last);
  return diagram;
}

/** The advice arrives after the last row, and moves the diagram. */
const advised = (page) => page.getByText("Replay this run with a fix:").waitFor();

const drawn = (diagram, text) => diagram.locator(".event").getByText(text).first().waitFor();

test("the wheel and the keyboard bring back older rows, and a summary opens", () =>
  browser.visit(LAPTOP, async (page) => {
    const diagram = await run(page, lostUpdate(20));
    await advised(page);
    const [all, latest] = [await rowsIn(diagram), await visibleRows(diagram)];
    assert.deepEqual(latest, all.slice(-latest.length));

    await diagram.getByRole("group", { name: "History" }).hover();
    await page.mouse.wheel(0, -2000);
    await drawn(diagram, "B: acquire token 1, write $100, release");
    assert.deepEqual(await visibleRows(diagram), all.slice(0, latest.length));
    await assertAccessible(page, "scrolled back");
    await page.mouse.wheel(0, 2000);
    await diagram.getByRole("button", { name: "Latest" }).waitFor({ state: "hidden" });

    await diagram.getByRole("button", { name: /^A to Ledger: write/ }).focus();
    for (let n = all.length; n > 0; n -= 1) await page.keyboard.press("ArrowUp");
    await drawn(diagram, "B: acquire");
    await page.keyboard.press("Enter");
    await drawn(diagram, "acquire: token 1");
    assert.equal((await rowsIn(diagram)).length, all.length + 2);
    await page.keyboard.press("Escape");
    await drawn(diagram, "is lost");
    assert.deepEqual([await rowsIn(diagram), await visibleRows(diagram)], [all, latest]);

    await diagram.getByRole("button", { name: "Earlier rows" }).click();
    await diagram.getByRole("button", { name: "Pause A" }).click();
    await drawn(diagram, "pauses");
  }));

test("a swipe brings back older rows", () =>
  browser.visit(PHONE, async (page, context) => {
    // More rows than a phone's diagram grows to.
    const diagram = await run(page, lostUpdate(24));
    await advised(page);
    const history = diagram.getByRole("group", { name: "History" });
    await history.evaluate((list) => list.scrollIntoView());
    const { y } = await history.boundingBox();
    const input = await context.newCDPSession(page);
    const touch = (type, ...ys) =>
      input.send("Input.dispatchTouchEvent", { type, touchPoints: ys.map((dy) => ({ x: 200, y: y + dy })) });
    const read = diagram.locator(".event").getByText("read: $100").first();
    assert.ok(await read.isHidden());
    // How far one swipe scrolls depends on its momentum.
    for (let nSwipes = 0; nSwipes < 3 && (await read.isHidden()); nSwipes += 1) {
      await touch("touchStart", 10);
      for (let dy = 30; dy <= 210; dy += 20) await touch("touchMove", dy);
      await touch("touchEnd");
    }
    await read.waitFor();
  }));

test("a long log gets more rows at the top, until its first", () =>
  browser.visit(LAPTOP, async (page) => {
    const diagram = await run(page, lostUpdate(130));
    assert.match((await rowsIn(diagram))[0], /read: key\d+ is not set/);
    const earlier = diagram.getByRole("button", { name: "Earlier rows" });
    while (await earlier.isVisible()) await earlier.click();
    await drawn(diagram, "B: acquire");
  }));

test("a held message that has scrolled away can be delivered", () =>
  browser.visit(LAPTOP, async (page) => {
    const script = `clients B\nresource ledger\naccount alice bob\ntransaction t\nrules ledger published
B open alice balance=100\nB open bob balance=100\nstep one "One"
hold t commit to=bob\nB run t alice-30 bob+30\n${reads(20)}`;
    const diagram = await run(page, script, "key19");
    await diagram.getByRole("button", { name: /^↑ .* in flight$/ }).click();
    const deliver = diagram.getByRole("button", { name: "Deliver: COMMIT from Coordinator to Bob" }).first();
    await page.waitForFunction(isUncovered, await deliver.elementHandle());
    await deliver.click();
    await drawn(diagram, "$100 → $130");
  }));

test("Why? answers first, and marks the evidence however far back it is", () =>
  browser.visit(LAPTOP, async (page) => {
    const diagram = await run(page, lostUpdate(130));
    await diagram.getByRole("button", { name: "Why?" }).click();
    const why = page.getByRole("dialog", { name: "Why?" });
    await diagram.locator(".marked").getByText("read: $100").waitFor();
    assert.match(
      await why.innerText(),
      /^Why\?\s+A read \$100.*\$95[^]*A to Ledger: read: \$100\nB to Ledger: write \$120[^]*\$95[^]*Invariants/,
    );
    const [answer, drawing] = [await why.boundingBox(), await diagram.boundingBox()];
    assert.ok(answer.x + answer.width <= drawing.x);
    await why.getByRole("button", { name: "Close" }).click();
    await diagram.getByRole("button", { name: "Latest" }).click();
    assert.equal(await diagram.locator(".marked").count(), 0);
  }));

test("an export and a printout have every row and the cards' values, and the export only plain colors", () =>
  browser.visit(PHONE, async (page) => {
    const diagram = await run(page, lostUpdate(20));
    const story =
      /acquire: token 1.*read: \$100.*write \$120(.*?key\d+ is not set){20}.*write \$95.*\$95.*should be \$115/;
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByText("Export or embed").click();
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByTestId("save-svg").click()]);
    const svg = await readFile(await download.path(), "utf8");
    assert.match(svg, story);
    for (const [, color] of svg.matchAll(/ (?:fill|stroke)="(.*?)"/g)) assert.match(color, /^(none|rgb\(.*\))$/);
    await page.keyboard.press("Escape");

    await page.emulateMedia({ media: "print" });
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    assert.match(await diagram.locator(".stage-drawing:visible").textContent(), story);
  }));

test("the toolbar shares the site header without covering it, and a phone mentions no key", () =>
  browser.visit({}, async (page) => {
    for (const [url, width] of [
      ["/lab#edit=1.lock.100.A", 1344],
      ["/lessons/the-paused-holder", 1344],
      ["/challenges/lose-an-update", 1344],
      ["/lessons/the-paused-holder", 320],
    ]) {
      await page.setViewportSize({ width, height: 680 });
      await page.goto(url);
      await page.getByRole("group", { name: "History" }).waitFor();
      const controls = page.locator(".site-sections a, .site-header > .button, .toolbar > :not(dialog):visible");
      const boxes = await controls.evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));
      const sorted = boxes.toSorted((a, b) => a.left - b.left);
      assert.ok(
        sorted.every((box, n) => box.bottom <= 40 && box.left >= (sorted[n - 1]?.right ?? 0)),
        url,
      );
    }
    assert.doesNotMatch(await page.locator("body").innerText(), /arrow key|shortcuts/i);
  }));
