// Shortcuts follow the character on a Latin layout, and the physical key on any other.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, browserForTests } from "./pages.mjs";

const browser = browserForTests();

/** Dispatches a keydown, because Playwright has only a US layout. Returns whether the page handled it. */
const press = (page, key, code, modifiers = {}) =>
  page.evaluate((init) => !document.body.dispatchEvent(new KeyboardEvent("keydown", init)), {
    key,
    code,
    bubbles: true,
    cancelable: true,
    ...modifiers,
  });

for (const [layout, present, search] of [
  ["a Russian layout", ["з", "KeyP"], ["л", "KeyK"]],
  ["a Greek layout and Caps Lock", ["Π", "KeyP"], ["Κ", "KeyK"]],
  ["Caps Lock", ["P", "KeyP"], ["K", "KeyK"]],
  ["a Dvorak layout", ["p", "KeyR"], ["k", "KeyV"]],
]) {
  test(`shortcuts work with ${layout}`, () =>
    browser.visit({}, async (page) => {
      await new LessonPage(page).open("the-paused-holder");
      await press(page, ...present);
      await page.getByRole("banner").waitFor({ state: "hidden" });
      await press(page, ...present);
      await page.getByRole("banner").waitFor();
      await press(page, ...search, { ctrlKey: true });
      await page.getByRole("searchbox").waitFor();
    }));
}

test("shortcuts leave other Latin characters and other modifiers to the browser", () =>
  browser.visit({}, async (page) => {
    await new LessonPage(page).open("the-paused-holder");
    for (const [name, ...keydown] of [
      ["AZERTY Q", "q", "KeyA"],
      ["Dvorak L", "l", "KeyP"],
      ["Dvorak Ctrl T", "t", "KeyK", { ctrlKey: true }],
      ["Ctrl Shift K", "K", "KeyK", { ctrlKey: true, shiftKey: true }],
      ["AltGr K", "љ", "KeyK", { ctrlKey: true, altKey: true }],
    ]) {
      assert.equal(await press(page, ...keydown), false, name);
    }
  }));
