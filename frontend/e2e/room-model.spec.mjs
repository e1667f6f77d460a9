// A model in a room: its code on every screen, and a fix that the presenter types.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertAccessible, browserForTests } from "./pages.mjs";
import { PHONE, PROJECTOR, button, choose, present, sees } from "./presenting.mjs";
import { editorOf } from "./sandbox-page.mjs";

const browser = browserForTests({ optimizeWasm: true });

const SCRIPT = `model
import { clients, faults, provider, rule } from "fencepost";
const stripe = provider();
async function bill() {
  await stripe.charge(49);
}
clients({ A: bill, B: bill });
faults(["lost-message"]);
rule("One charge", () => stripe.charges <= 1);
end model
step first "A charges"
  A next`;
const PLAN = `scenario: Billing\n${SCRIPT.replace(/^/gm, "| ")}`;

test("the room sees a model's code and rule, and its presenter types a fix", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, PLAN);
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await choose(page, "Billing");
      for (const screen of [page, phone]) {
        await sees(screen, "stripe.charge(49)");
        await sees(screen, "stripe.charges <= 1");
      }
      assert.equal(await button(phone, "Type a fix").count(), 0);

      await page.keyboard.press("p");
      await button(page, "Type a fix").press("Enter");
      const [dialog, editor] = [page.getByRole("dialog", { name: "Type a fix" }), editorOf(page)];
      await editor.fill("async function bill() {\n");
      // These keys would otherwise blank the screen, or advance the talk.
      await page.keyboard.type('await stripe.charge(49, { key: "b" });');
      await page.keyboard.insertText("\n}");
      await dialog.getByText("The rule holds").waitFor();
      await assertAccessible(page, "a typed fix");
      await dialog.getByRole("button", { name: "Close" }).click();
      await sees(phone, "stripe.charge(49)");
    });
  }));
