// What a visitor follows: the home page's tabs, the sandbox's table, and a shared link.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { assertAccessibleInBothThemes, browserForTests } from "./pages.mjs";
import { LAPTOP, PHONE, RunningPage, THREE_FAULTS, isOnScreen } from "./running-page.mjs";

const browser = browserForTests();

for (const [device, options] of Object.entries({ phone: PHONE, laptop: LAPTOP })) {
  test(`on a ${device}, each press of the three faults is in view, and they lead to the course`, () =>
    browser.visit(options, async (page) => {
      const system = new RunningPage(page);
      await system.open();
      assert.equal(await system.button(/^(Step|Share|Start over|Inspect|More faults)/).count(), 0);
      for (const [button, result] of [...THREE_FAULTS, ["Restart the coordinator", "Alice paid Bob $30"]]) {
        await isOnScreen(system.button(button));
        await system.press(button, result);
      }
      await isOnScreen(system.report);
      await system.report.getByRole("button", { name: "Start the course" }).click();
      await page.waitForURL(/the-paused-holder/);
    }));
}

test("the keyboard's focus follows a pause to the card that ends it", () =>
  browser.visit(LAPTOP, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await system.button("Pause a client").press("Enter");
    await system.button("Resume A").and(page.locator(":focus")).press("Enter");
    await system.report.filter({ hasText: "is lost" }).and(page.locator(":focus")).waitFor();
  }));

test("Run becomes Stop in place and keeps the focus, and nothing else moves", () =>
  browser.visit(LAPTOP, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await page.evaluate(() => document.fonts.ready);
    const toggle = system.button(/^(Run|Stop)$/);
    const parts = [toggle, system.button("Pause a client"), page.getByText("each under a lease"), system.badge];
    const boxes = () => Promise.all(parts.map((part) => part.boundingBox()));
    const before = await boxes();
    await toggle.press("Enter");
    await page.waitForURL(/\.A\.B/);
    await system.button("Stop").and(page.locator(":focus")).press("Enter");
    await system.button("Run").and(page.locator(":focus")).waitFor();
    assert.deepEqual(await boxes(), before);
    assert.ok(await parts[2].isVisible());
    await system.loseDeposit();
    assert.ok(await toggle.isDisabled());
    await system.press("Start over", "Can you make a deposit disappear?");
    await system.press("Undo", "is lost");
  }));

test("on a phone, Stop stays in view during a long run", () =>
  browser.visit(PHONE, async (page) => {
    const system = new RunningPage(page);
    await system.open("/#run=2.lock.100.-5.20.30.40.A.B.A.halt-A.expire.B.B.B.B.end");
    await system.button("Run").tap();
    await page.waitForURL(/(\.B){6}/);
    await isOnScreen(system.button(/^(Run|Stop)$/));
  }));

test("a cell of the table fills in after its run, keeps the focus, and survives a reload", WEEKLY, () =>
  browser.visit(LAPTOP, async (page) => {
    const [system, keys] = [
      new RunningPage(page),
      page.getByRole("switch", { name: "Resend with an idempotency key" }),
    ];
    await system.open("/lab#table");
    await system.button("One Durable Object, lost response: try").press("Enter");
    await system.button("One Durable Object, lost response: breaks").and(page.locator(":focus")).waitFor();
    await system.says("landed twice");
    await keys.check();
    await system.press("One Durable Object, with keys, lost response: try", "recognizes A's retry");
    await system.press("One Durable Object, with keys, long pause: try", "Every update landed once");
    await Promise.all([system.report, page.getByRole("table")].map(isOnScreen));
    await page.reload();
    await system.button("One Durable Object, with keys, lost response: holds").waitFor();
    await keys.uncheck();
    await system.button("One Durable Object, lost response: breaks").waitFor();
    assert.equal(await system.button(/: try$/).count(), 16);
    await assertAccessibleInBothThemes(page, "the table");
    await system.button("Two-phase commit").click();
    await system.press("A clean abort", "no money moved");
    await system.button("A clean abort: found").waitFor();
  }),
);

test("Share copies a link that opens with its result in view, and offers Replay", () =>
  browser.visit({ ...PHONE, permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    const system = new RunningPage(page);
    await system.open("/lab#run=1.one-object.100.lose-B.B.B");
    await isOnScreen(system.report);
    await system.button("Share").tap();
    await page.getByText("Link copied").waitFor();
    assert.ok(await system.button("PNG image").isHidden());
    const link = await page.evaluate(() => navigator.clipboard.readText());
    await system.open(link);
    await system.says("B's $20 landed twice");
    await isOnScreen(system.report);
    await system.button("Replay").tap();
    await system.badge.getByText("LIVE").waitFor();
    await system.says("B's $20 landed twice");
    await page.waitForURL(link);
  }));

test("a laptop's first screen offers deployment, and the tools never cover a tab", () =>
  browser.visit(LAPTOP, async (page) => {
    const recovery = "2.transfer.100.tx.tx.tx.tx.tx.halt-tx.tx.recover-tx.tx.tx.end";
    await new RunningPage(page).open(`/#run=${recovery}`);
    await isOnScreen(page.getByRole("link", { name: "Deploy your own" }));
    for (const width of [1366, 1190, 1030, 740, 360]) {
      await page.setViewportSize({ width, height: 680 });
      const tabs = page.getByRole("group", { name: "Topic" });
      assert.ok(await tabs.evaluate((row) => row.scrollWidth <= row.clientWidth), `${width} px`);
    }
  }));
