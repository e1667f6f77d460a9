// Older browsers, and forced colors.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, baseURL, browserForTests } from "./pages.mjs";
import { PREDICTED_WRITE } from "./published.mjs";
import { RunningPage } from "./running-page.mjs";
import { roomAtQuestion, serverAt } from "./scripted-room.mjs";

const browser = browserForTests({ screenshots: true });

test("the stylesheets have no nested rules, which Safari 16 would drop", () =>
  browser.visit({}, async (page) => {
    for (const path of ["/", "/room"]) {
      await page.goto(path);
      const nested = await page.evaluate(() => {
        const all = (rules) => [...rules].flatMap((rule) => [rule, ...all(rule.cssRules ?? [])]);
        const rules = [...document.styleSheets].flatMap((sheet) => all(sheet.cssRules));
        return rules.filter((rule) => rule instanceof CSSStyleRule && rule.cssRules.length > 0).length;
      });
      assert.equal(nested, 0, path);
    }
  }));

test("without native popovers, the menus open and close", () =>
  browser.visit({}, async (page) => {
    await page.addInitScript(() => {
      for (const name of ["popover", "showPopover", "hidePopover", "togglePopover"]) delete HTMLElement.prototype[name];
      addEventListener("beforetoggle", (event) => event.isTrusted && event.preventDefault(), true);
    });
    await new LessonPage(page).open("the-fence");
    await page.waitForFunction(() => "popover" in HTMLElement.prototype);
    const open = page.locator(String.raw`.\:popover-open`);
    for (const name of ["Menu", "Lessons", "More"]) {
      await page.getByRole("button", { name, exact: true }).click();
      await open.waitFor({ state: "attached" });
      await page.keyboard.press("Escape");
      await open.waitFor({ state: "detached" });
    }
  }));

test("an unsupported browser gets the text and a notice, and no lab", () =>
  browser.visit({}, async (page) => {
    const notice = page.getByText("This browser is too old");
    await new LessonPage(page).open("the-fence");
    assert.ok(await notice.isHidden());
    // The browser drops every rule that uses `:has()`, as Firefox 120 does.
    await page.route(/(\/|the-fence|\.css)$/, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replaceAll(":has(", ":unknown(") });
    });
    await page.goto("/lessons/the-fence");
    // Resolves once the app's script has finished, whether or not it has started the app.
    await page.evaluate(() => import(document.querySelector("script[src^='/app-']").src));
    await notice.waitFor();
    assert.deepEqual([await page.locator("#shell").count(), await page.locator("#shell ~ *").count()], [1, 0]);
    await page.getByRole("heading", { level: 1 }).waitFor();
    await page.goto("/");
    await notice.waitFor();
    await page.getByText("each under a lease").waitFor();
    assert.equal(await page.getByRole("main").getByRole("button").count(), 0);
  }));

/** Asserts that an element looks different after `change`. */
async function assertChanges(element, change, what) {
  const picture = async () => {
    await element.page().mouse.move(0, 0);
    await element.page().evaluate(() => document.activeElement.blur());
    return element.screenshot({ animations: "disabled" });
  };
  const before = await picture();
  await change();
  assert.ok(!before.equals(await picture()), what);
}

const hide = (element) => () => element.evaluate(({ style }) => (style.opacity = "0"));

test("with forced colors, a vote, its result, a chosen answer and the selected system are visible", () =>
  browser.visit({ forcedColors: "active" }, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await assertChanges(system.button("Lease"), () => system.press("Two-phase commit", "Can you freeze"), "the system");

    const room = await roomAtQuestion(serverAt(baseURL));
    await page.goto(`/room/${room.code}`);
    const answer = page.locator(".option").first();
    await assertChanges(answer, () => answer.click(), "the vote");
    await page.getByText("You have voted").waitFor();
    await room.closeVoting();
    const bar = page.locator(".vote-bar i").first();
    await assertChanges(bar, hide(bar), "the result");

    await new LessonPage(page).openAt(PREDICTED_WRITE);
    const radio = page.getByRole("radio").first();
    await assertChanges(radio, () => radio.check(), "the answer");
  }));
